package controlplane

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
)

// tokenTTL outlasts any test control plane.
const tokenTTL = 90 * 24 * time.Hour

// AccountKubeconfig requests a token for an existing ServiceAccount and returns
// the path of a kubeconfig that uses it.
func (c *ControlPlane) AccountKubeconfig(ctx context.Context, namespace, name string) (string, error) {
	token, err := c.accountToken(ctx, namespace, name)
	if err != nil {
		return "", fmt.Errorf("cannot get a token of ServiceAccount %q: %w", namespace+"/"+name, err)
	}
	config := fmt.Sprintf(`apiVersion: v1
kind: Config
current-context: finops-test
clusters:
- name: finops-test
  cluster: {server: %q, certificate-authority-data: %s}
users:
- name: account
  user: {token: %s}
contexts:
- name: finops-test
  context: {cluster: finops-test, user: account, namespace: %q}
`, c.URL(), base64.StdEncoding.EncodeToString(c.authority.pem), token, namespace)
	file := "account-" + namespace + "-" + name + ".kubeconfig"
	return c.file(file), c.authority.writeFile(file, []byte(config))
}

func (c *ControlPlane) accountToken(ctx context.Context, namespace, name string) (string, error) {
	body, err := json.Marshal(map[string]any{
		"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest",
		"spec": map[string]any{"expirationSeconds": int(tokenTTL.Seconds())},
	})
	if err != nil {
		return "", err
	}
	url := c.URL() + "/api/v1/namespaces/" + namespace + "/serviceaccounts/" + name + "/token"
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return "", err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := c.client.Do(request)
	if err != nil {
		return "", err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusCreated {
		text, err := io.ReadAll(io.LimitReader(response.Body, 500))
		return "", errors.Join(fmt.Errorf("the API server returned %s: %s", response.Status, text), err)
	}
	var result struct {
		Status struct {
			Token string `json:"token"`
		} `json:"status"`
	}
	if err := json.NewDecoder(response.Body).Decode(&result); err != nil {
		return "", fmt.Errorf("cannot decode the TokenRequest response: %w", err)
	}
	return result.Status.Token, nil
}
