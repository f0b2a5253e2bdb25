package process

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
)

// CheckHTTP sends a GET request and returns an error unless the status is 200.
func CheckHTTP(ctx context.Context, url string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(io.LimitReader(response.Body, 500))
	if response.StatusCode != http.StatusOK {
		return errors.Join(fmt.Errorf("unexpected status %s: %s", response.Status, strings.TrimSpace(string(text))), err)
	}
	return err
}
