// Package notification parses the webhook requests of OCI registries. An event only
// says where to look: discovery confirms it with the registry.
package notification

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
)

// Flavor is a payload format.
type Flavor string

// Supported formats.
const (
	Generic      Flavor = "generic"
	Zot          Flavor = "zot"
	Distribution Flavor = "distribution"
	Harbor       Flavor = "harbor"
)

const (
	// MaxBytes is the largest request body.
	MaxBytes  = 1 << 20
	maxEvents = 100
	// No repository or tag is longer. The limit bounds the memory of queued events.
	maxNameLength = 255
)

// ErrTooLarge corresponds to HTTP status 413. Other errors correspond to 400.
var ErrTooLarge = errors.New("request too large")

// Event reports a change in the repository of a component.
type Event struct {
	Repository ocm.Repository
	// Tag is empty if any tag may have changed.
	Tag     string
	Deleted bool
}

// Parse returns the events of a request body that can concern component versions.
// ceType is the Ce-Type header, which is set for a CloudEvent in binary mode.
func Parse(flavor Flavor, ceType string, body io.Reader) ([]Event, error) {
	data, err := io.ReadAll(io.LimitReader(body, MaxBytes+1))
	if err != nil {
		return nil, err
	}
	if len(data) > MaxBytes {
		return nil, fmt.Errorf("%w: the limit is %d bytes", ErrTooLarge, MaxBytes)
	}
	switch flavor {
	case Generic:
		return parseGeneric(data)
	case Zot:
		return parseZot(ceType, data)
	case Distribution:
		return parseDistribution(data)
	case Harbor:
		return parseHarbor(data)
	}
	return nil, fmt.Errorf("unknown flavor %q: use generic, zot, distribution or harbor", flavor)
}

func parseGeneric(data []byte) ([]Event, error) {
	var payload struct {
		Type string `json:"type"`
		Data struct {
			Repository string `json:"repository"`
			Version    string `json:"version"`
		} `json:"data"`
	}
	if err := json.Unmarshal(data, &payload); err != nil {
		return nil, err
	}
	if payload.Data.Repository == "" {
		return nil, errors.New("data.repository is required")
	}
	switch payload.Type {
	case "image.created", "image.updated", "image.deleted":
		return relevant(payload.Data.Repository, ocm.Tag(payload.Data.Version), payload.Type == "image.deleted"), nil
	case "repository.deleted":
		return relevant(payload.Data.Repository, "", true), nil
	}
	return nil, fmt.Errorf("unknown type %.64q: use image.created, image.updated, image.deleted or repository.deleted", payload.Type)
}

func parseZot(ceType string, data []byte) ([]Event, error) {
	var payload struct {
		Type string `json:"type"`
		Data struct {
			Name      string `json:"name"`
			Reference string `json:"reference"`
			Digest    string `json:"digest"`
		} `json:"data"`
	}
	var into any = &payload
	if ceType != "" {
		payload.Type = ceType
		into = &payload.Data
	}
	if err := json.Unmarshal(data, into); err != nil {
		return nil, err
	}
	switch payload.Type {
	case "":
		return nil, errors.New("not a CloudEvent: set the Ce-Type header or the type field")
	case "zotregistry.image.updated", "zotregistry.image.deleted", "zotregistry.repository.created":
		if payload.Data.Name == "" {
			return nil, errors.New("data.name is required")
		}
		return relevant(payload.Data.Name, cmp.Or(payload.Data.Reference, payload.Data.Digest), payload.Type == "zotregistry.image.deleted"), nil
	}
	return nil, nil
}

func parseDistribution(data []byte) ([]Event, error) {
	var payload struct {
		Events []struct {
			Action string `json:"action"`
			Target *struct {
				Repository string `json:"repository"`
				Tag        string `json:"tag"`
			} `json:"target"`
		} `json:"events"`
	}
	if err := json.Unmarshal(data, &payload); err != nil {
		return nil, err
	}
	if payload.Events == nil {
		return nil, errors.New("events is required")
	}
	if len(payload.Events) > maxEvents {
		return nil, fmt.Errorf("%w: the limit is %d events", ErrTooLarge, maxEvents)
	}
	var events []Event
	for _, e := range payload.Events {
		// Blob uploads are pushes without a tag, and discovery's own reads are pulls.
		if e.Target != nil && (e.Action == "delete" || e.Action == "push" && e.Target.Tag != "") {
			events = append(events, relevant(e.Target.Repository, e.Target.Tag, e.Action == "delete")...)
		}
	}
	return events, nil
}

// parseHarbor reads both payload formats of Harbor, Default and CloudEvents.
func parseHarbor(data []byte) ([]Event, error) {
	type details struct {
		Resources []struct {
			Tag string `json:"tag"` // The digest, if the artifact has no tag.
		} `json:"resources"`
		Repository struct {
			Path string `json:"repo_full_name"`
		} `json:"repository"`
	}
	var payload struct {
		Type       string   `json:"type"`
		Default    *details `json:"event_data"`
		CloudEvent *details `json:"data"`
	}
	if err := json.Unmarshal(data, &payload); err != nil {
		return nil, err
	}
	pushed := payload.Type == "PUSH_ARTIFACT" || payload.Type == "harbor.artifact.pushed"
	deleted := payload.Type == "DELETE_ARTIFACT" || payload.Type == "harbor.artifact.deleted"
	event := cmp.Or(payload.Default, payload.CloudEvent, &details{})
	switch {
	case payload.Type == "":
		return nil, errors.New("type is required")
	case !pushed && !deleted:
		return nil, nil
	case event.Repository.Path == "":
		return nil, errors.New("repository.repo_full_name is required in event_data or data")
	case len(event.Resources) > maxEvents:
		return nil, fmt.Errorf("%w: the limit is %d events", ErrTooLarge, maxEvents)
	case deleted: // Harbor names only the first of the artifact's tags.
		return relevant(event.Repository.Path, "", true), nil
	}
	var events []Event
	for _, resource := range event.Resources {
		events = append(events, relevant(event.Repository.Path, resource.Tag, false)...)
	}
	return events, nil
}

// relevant returns one event or none. reference is a tag, a digest or empty.
func relevant(path, reference string, deleted bool) []Event {
	if deleted && strings.Contains(reference, ":") {
		reference = "" // Any tag may have pointed to the digest.
	}
	repository, ok := ocm.ParseRepository(path)
	if !ok || len(path) > maxNameLength || len(reference) > maxNameLength || reference != "" && !ocm.IsVersionTag(reference) {
		return nil
	}
	return []Event{{Repository: repository, Tag: reference, Deleted: deleted}}
}
