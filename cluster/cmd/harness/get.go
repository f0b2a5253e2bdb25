package main

import (
	"context"
	"crypto/tls"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"
)

const getTimeout = time.Minute

var getCommand = command{
	name:    "get",
	args:    "URL",
	summary: "Send an HTTP GET request and print the status and body.",
	details: `Replaces curl in test steps. TLS certificates are not verified, because the
metrics endpoint uses a self-signed one.`,
	portable: true,
	define: func(flags *flag.FlagSet) func(context.Context, []string) error {
		token := flags.String("token", "", "bearer `token` to send")
		header := http.Header{}
		flags.Func("header", "`NAME:VALUE` of a header to send; can be repeated", func(text string) error {
			name, value, found := strings.Cut(text, ":")
			if !found {
				return errors.New("want NAME:VALUE")
			}
			header.Add(name, value)
			return nil
		})
		return func(ctx context.Context, args []string) error {
			if len(args) != 1 {
				return errors.New("get needs a URL")
			}
			return get(ctx, args[0], *token, header)
		}
	},
}

func get(ctx context.Context, url, token string, header http.Header) error {
	ctx, cancel := context.WithTimeout(ctx, getTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	request.Header = header
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	client := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true, MinVersion: tls.VersionTLS12}}} // Metrics certificates are self-signed.
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	fmt.Println(response.Status)
	_, err = io.Copy(os.Stdout, response.Body)
	return err
}
