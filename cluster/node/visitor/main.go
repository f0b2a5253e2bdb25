// Command visitor looks around in a pod, for the tests of the node: it fails
// unless it has what the product's pods rely on. Told to stay, it does so
// whatever it is told then.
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
		fmt.Println("here to stay")
		for range signals { // It hears, and stays.
		}
	}
	server := os.Args[1] // Beside the API server, as a database would be.
	if err := errors.Join(checkSandbox(), checkAPIAccess(), connect(server)); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Println("all is well")
}

// checkSandbox sees as whom it runs and what it may write to.
func checkSandbox() error {
	var failed error
	if id := os.Getuid(); id != 65532 {
		failed = fmt.Errorf("it runs as user %d", id)
	}
	if err := os.WriteFile("/somewhere", nil, 0o600); err == nil {
		failed = errors.Join(failed, errors.New("it can write to the image"))
	}
	return errors.Join(failed, os.WriteFile("/tmp/something", []byte("here"), 0o600))
}

// checkAPIAccess asks the API server who it is, with the token of its ServiceAccount.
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
	if err == nil && !strings.Contains(string(text), "system:serviceaccount:default:default") {
		err = fmt.Errorf("the API server does not know it: %s", text)
	}
	return err
}

func connect(server string) error {
	connection, err := net.DialTimeout("tcp", server, time.Minute)
	if err != nil {
		return err
	}
	return connection.Close()
}
