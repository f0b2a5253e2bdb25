package oci

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"oras.land/oras-go/v2/registry/remote/auth"

	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

const (
	maxRepositories = 20_000
	maxTags         = 2000
	maxPageBytes    = 4 << 20
	// A registry that filters by permission can return empty pages before the last.
	maxEmptyPages = 200
)

var linkPattern = regexp.MustCompile(`<([^>]*)>([^<]*)`)

// Repositories lists the registry's repositories. It fails with NotFound if the
// registry does not offer the listing to this user. See Tags for other errors.
func (c *Client) Repositories(ctx context.Context) ([]string, error) {
	scoped := auth.AppendScopesForHost(ctx, c.base.Host, auth.ScopeRegistryCatalog)
	target := c.base.JoinPath("_catalog")
	first, err := c.do(scoped, http.MethodGet, target, maxPageBytes)
	if first.tokenStatus == http.StatusBadRequest { // Quay rejects the scope, and needs none.
		scoped = ctx
		first, err = c.do(scoped, http.MethodGet, target, maxPageBytes)
	}
	if first.status == http.StatusMethodNotAllowed || problem.ReasonOf(err) == problem.AuthenticationFailed {
		return nil, problem.New(problem.NotFound, "the registry does not list its repositories: %v", err)
	}
	if err != nil {
		return nil, reclassify(err, problem.ListingIncomplete, problem.TooLarge)
	}
	return c.list(scoped, target, first, maxRepositories)
}

// Tags lists a repository's tags in the registry's order. It fails with NotFound for
// an unknown repository and with ListingIncomplete at a limit. The names read
// before an error are returned with it.
func (c *Client) Tags(ctx context.Context, repository string) ([]string, error) {
	if err := validateName(problem.NotFound, repository, ""); err != nil {
		return nil, err
	}
	ctx = c.withScope(ctx, repository, auth.ActionPull)
	target := c.base.JoinPath(repository, "tags", "list")
	first, err := c.do(ctx, http.MethodGet, target, maxPageBytes)
	if err != nil {
		return nil, reclassify(err, problem.ListingIncomplete, problem.TooLarge)
	}
	return c.list(ctx, target, first, maxTags)
}

// list collects the names on page and the pages after it.
func (c *Client) list(ctx context.Context, target *url.URL, page response, limit int) (names []string, err error) {
	path := target.Path
	visited := map[[sha256.Size]byte]bool{}
	empty := 0
	for {
		visited[sha256.Sum256([]byte(target.RequestURI()))] = true
		var body struct {
			Repositories pageNames `json:"repositories"`
			Tags         pageNames `json:"tags"`
		}
		if json.Unmarshal(page.body, &body) != nil {
			return names, problem.New(problem.RegistryUnreachable, "%s: the response is not a JSON listing", path)
		}
		found := slices.Concat(body.Repositories, body.Tags)
		if len(names)+len(found) > limit {
			return append(names, found[:limit-len(names)]...), problem.New(problem.ListingIncomplete, "%s exceeds the limit of %d entries", path, limit)
		}
		names = append(names, found...)
		if len(found) == 0 {
			empty++
		}
		link, more := nextLink(page.header)
		if !more {
			return names, nil
		}
		switch target, err = target.Parse(link); {
		case err != nil || !sameOrigin(c.base, target):
			return names, problem.New(problem.ListingIncomplete, "%s: the Link header does not point to this registry", path)
		case visited[sha256.Sum256([]byte(target.RequestURI()))]:
			return names, problem.New(problem.ListingIncomplete, "%s: the Link header is malformed or repeats a page", path)
		case empty > maxEmptyPages:
			return names, problem.New(problem.ListingIncomplete, "%s exceeds the limit of %d empty pages", path, maxEmptyPages)
		}
		target.Host = c.base.Host // Credentials are looked up by this exact spelling.
		if page, err = c.do(ctx, http.MethodGet, target, maxPageBytes); err != nil {
			return names, reclassify(err, problem.ListingIncomplete, problem.TooLarge, problem.NotFound)
		}
	}
}

// pageNames bounds memory: it stops decoding past the largest limit, and drops names
// that are too long to request.
type pageNames []string

func (p *pageNames) UnmarshalJSON(data []byte) error {
	decoder := json.NewDecoder(bytes.NewReader(data))
	if token, err := decoder.Token(); err != nil || token != nil && token != json.Delim('[') {
		return errors.New("not an array")
	}
	for decoder.More() && len(*p) <= maxRepositories {
		var name string
		if err := decoder.Decode(&name); err != nil {
			return err
		}
		if len(name) <= maxPathLength {
			*p = append(*p, name)
		}
	}
	return nil
}

// nextLink returns the URL of the next page. For a malformed header it returns ""
// and true, so that the listing does not appear complete.
func nextLink(header http.Header) (link string, more bool) {
	value := strings.Join(header.Values("Link"), ",")
	links := linkPattern.FindAllStringSubmatch(value, -1)
	for _, match := range links {
		if parameters := strings.ToLower(match[2]); strings.Contains(parameters, "next") || !strings.Contains(parameters, "rel") {
			return match[1], true
		}
	}
	return "", value != "" && len(links) == 0
}

func reclassify(err error, to problem.Reason, from ...problem.Reason) error {
	if slices.Contains(from, problem.ReasonOf(err)) {
		return problem.New(to, "%v", err)
	}
	return err
}
