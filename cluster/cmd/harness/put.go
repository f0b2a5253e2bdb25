package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
)

var putCommand = command{
	name:     "put",
	args:     "URL",
	summary:  "Upload standard input with an HTTP PUT request.",
	details:  `Lets test steps write files into the bucket at S3_FILES.`,
	portable: true,
	define: func(*flag.FlagSet) func(context.Context, []string) error {
		return func(ctx context.Context, args []string) error {
			if len(args) != 1 {
				return errors.New("put needs a URL")
			}
			return put(ctx, args[0], os.Stdin)
		}
	},
}

func put(ctx context.Context, url string, content io.Reader) error {
	ctx, cancel := context.WithTimeout(ctx, getTimeout)
	defer cancel()
	body, err := io.ReadAll(content)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPut, url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("the server answered %s", response.Status)
	}
	return nil
}
