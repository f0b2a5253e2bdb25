package controlplane

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
)

// registry is the prefix of the API server's keys in etcd.
const registry = "/registry/"

// objects maps etcd keys to stored API objects.
type objects map[string][]byte

// A keyValue is an entry or a request of etcd's JSON API.
type keyValue struct {
	Key      []byte `json:"key"`
	Value    []byte `json:"value,omitempty"`
	RangeEnd []byte `json:"range_end,omitempty"` //nolint:tagliatelle // etcd's name.
}

// readObjects returns all stored objects at one revision.
func (c *ControlPlane) readObjects(ctx context.Context) (objects, error) {
	const afterRegistry = "/registry0" // "0" follows "/".
	var response struct {
		Entries []keyValue `json:"kvs"`
	}
	if err := c.callEtcd(ctx, "range", keyValue{Key: []byte(registry), RangeEnd: []byte(afterRegistry)}, &response); err != nil {
		return nil, err
	}
	all := objects{}
	for _, entry := range response.Entries {
		all[string(entry.Key)] = entry.Value
	}
	return all, nil
}

// writeObject stores a value, or deletes the key if the value is nil.
func (c *ControlPlane) writeObject(ctx context.Context, key string, value []byte) error {
	method := "put"
	if value == nil {
		method = "deleterange"
	}
	return c.callEtcd(ctx, method, keyValue{Key: []byte(key), Value: value}, &struct{}{})
}

func (c *ControlPlane) callEtcd(ctx context.Context, method string, in keyValue, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return fmt.Errorf("cannot encode a request to etcd: %w", err)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, c.ports.etcdURL()+"/v3/kv/"+method, bytes.NewReader(body))
	if err != nil {
		return err
	}
	response, err := c.client.Do(request)
	if err != nil {
		return fmt.Errorf("cannot reach etcd: %w", err)
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		return errors.Join(fmt.Errorf("cannot %s %q in etcd: %s: %.500s", method, in.Key, response.Status, text), err)
	}
	if err := json.Unmarshal(text, out); err != nil {
		return fmt.Errorf("cannot decode the response of etcd: %w", err)
	}
	return nil
}
