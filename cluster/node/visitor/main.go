// Command visitor is the workload of the node tests. It fails unless its pod has
// the sandbox and connectivity that the provider needs. With the argument "stay"
// it runs forever and ignores SIGTERM.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"
)

const serviceAccountDir = "/var/run/secrets/kubernetes.io/serviceaccount/"

func main() {
	if os.Args[1] == "stay" {
		signals := make(chan os.Signal, 1)
		signal.Notify(signals, syscall.SIGTERM)
		fmt.Println("ignoring SIGTERM")
		for range signals { // Discard signals.
		}
	}
	server := os.Args[1] // Stands in for the database.
	if err := errors.Join(checkSandbox(), checkAPIAccess(), connect(server)); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Println("checks passed")
}

// checkSandbox checks the user ID and that /tmp, but not /, is writable.
func checkSandbox() error {
	var failed error
	if id := os.Getuid(); id != 65532 {
		failed = fmt.Errorf("running as user %d, want 65532", id)
	}
	if err := os.WriteFile("/somewhere", nil, 0o600); err == nil {
		failed = errors.Join(failed, errors.New("the root file system is writable"))
	}
	return errors.Join(failed, os.WriteFile("/tmp/something", []byte("here"), 0o600))
}

// checkAPIAccess authenticates to the API server with the ServiceAccount token.
func checkAPIAccess() error {
	authority, err := os.ReadFile(serviceAccountDir + "ca.crt")
	if err != nil {
		return err
	}
	token, err := os.ReadFile(serviceAccountDir + "token")
	if err != nil {
		return err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	client := http.Client{
		Timeout:   time.Minute,
		Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}},
	}
	host := net.JoinHostPort(os.Getenv("KUBERNETES_SERVICE_HOST"), os.Getenv("KUBERNETES_SERVICE_PORT"))
	body := strings.NewReader(`{"apiVersion": "authentication.k8s.io/v1", "kind": "SelfSubjectReview"}`)
	request, err := http.NewRequest(http.MethodPost, "https://"+host+"/apis/authentication.k8s.io/v1/selfsubjectreviews", body)
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+string(token))
	request.Header.Set("Content-Type", "application/json")
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	if !strings.Contains(string(text), "system:serviceaccount:default:default") {
		return fmt.Errorf("unexpected SelfSubjectReview: %s", text)
	}
	return nil
}

func connect(server string) error {
	connection, err := net.DialTimeout("tcp", server, time.Minute)
	if err != nil {
		return err
	}
	return connection.Close()
}
