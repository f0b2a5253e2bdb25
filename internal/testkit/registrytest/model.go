package registrytest

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// A Service is a registry product whose access rules a Model imitates.
type Service int

// The modelled services.
const (
	// Harbor refuses an anonymous token without a scope, answers rejected credentials with
	// a Basic challenge, and protects immutable tags with HTTP 412.
	Harbor Service = iota
	// Quay rejects scopes other than pull and push, denies access to a missing repository,
	// and creates one when it issues a push token. Anonymous access is off unless Public.
	Quay
	// GHCR challenges with a placeholder scope, and refuses an anonymous token for it.
	GHCR
	// ECR uses basic authentication with a password that expires, and creates no repositories.
	ECR
)

// A Model describes a registry service with one user, who has Username and Password.
type Model struct {
	Service Service
	// Project is the only first path segment that exists. ECR has no projects.
	Project string
	// Public lets anyone pull.
	Public bool
	// Next serves the requests that the rules allow. The default is the proxy's Forward.
	Next http.HandlerFunc
}

// A Hosted applies the rules of a Model in front of a real registry.
type Hosted struct {
	Model

	registry *Registry

	mu           sync.Mutex
	password     string
	immutable    *regexp.Regexp
	repositories map[string]bool
	tokens       map[string]access
}

// access is what a token allows, as "repository:action".
type access struct {
	user    bool
	allowed []string
}

var (
	requestPattern   = regexp.MustCompile(`^/v2/(.+)/(tags|manifests|blobs)/(.*)$`)
	quayScopePattern = regexp.MustCompile(`^repository:[^:]+:(pull|push|pull,push)$`)
)

// Model makes the proxy behave like a service. Its registry must not require credentials.
func (p *Proxy) Model(m Model) *Hosted {
	if m.Next == nil {
		m.Next = p.Forward
	}
	h := &Hosted{Model: m, registry: p.registry, password: Password, repositories: map[string]bool{}, tokens: map[string]access{}}
	p.Intercept("", func(w http.ResponseWriter, r *http.Request) {
		if h.admit(w, r) {
			m.Next(w, r)
		}
	})
	return h
}

// Expire invalidates all tokens, and all passwords but the given one.
func (h *Hosted) Expire(password string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.password = password
	clear(h.tokens)
}

// CreateRepository does what an administrator of ECR must do before a push.
func (h *Hosted) CreateRepository(path string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.repositories[path] = true
}

// SetImmutable makes the tags that match a regular expression immutable.
func (h *Hosted) SetImmutable(pattern string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.immutable = regexp.MustCompile(pattern)
}

// admit answers a request itself, or returns true.
func (h *Hosted) admit(w http.ResponseWriter, r *http.Request) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	var repository, endpoint, reference string
	if match := requestPattern.FindStringSubmatch(r.URL.Path); match != nil {
		repository = match[1]
		endpoint = match[2]
		reference = match[3]
	}
	switch {
	case r.URL.Path == "/token":
		h.issueToken(w, r)
	case !h.authorized(r, repository):
		h.challenge(w, r, repository)
	case h.Service == ECR && repository != "" && !h.repositories[repository]:
		refuse(w, http.StatusNotFound, "NAME_UNKNOWN", "The repository does not exist in the registry")
	case endpoint != "manifests" || !h.changesImmutableTag(r, repository, reference):
		return true
	case h.Service == ECR:
		refuse(w, http.StatusBadRequest, "TAG_INVALID", "The image tag cannot be overwritten because the tag is immutable.")
	default:
		refuse(w, http.StatusPreconditionFailed, "PRECONDITION", "")
	}
	return false
}

func (h *Hosted) loggedIn(r *http.Request) bool {
	user, password, _ := r.BasicAuth()
	return user == Username && password == h.password
}

func (h *Hosted) inProject(repository string) bool {
	return strings.HasPrefix(repository+"/", h.Project+"/")
}

func (h *Hosted) action(r *http.Request) string {
	switch {
	case r.Method == http.MethodGet || r.Method == http.MethodHead:
		return "pull"
	case r.Method == http.MethodDelete && h.Service != Quay:
		return "delete"
	}
	return "push"
}

func (h *Hosted) authorized(r *http.Request, repository string) bool {
	token := h.tokens[strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")]
	switch {
	case h.Service == ECR:
		return h.loggedIn(r)
	case h.Service == Harbor && r.URL.Path == "/v2/_catalog": // Only for administrators.
		return false
	case h.Service == Harbor && h.loggedIn(r):
		return repository == "" || h.inProject(repository)
	case repository == "":
		return token.user
	}
	return slices.Contains(token.allowed, repository+":"+h.action(r))
}

func (h *Hosted) challenge(w http.ResponseWriter, r *http.Request, repository string) {
	sent := r.Header.Get("Authorization") != ""
	challenge := fmt.Sprintf(`Bearer realm="http://%s/token",service="model"`, r.Host)
	switch {
	case h.Service == ECR && sent:
		refuse(w, http.StatusForbidden, "DENIED", "Your authorization token has expired.")
		return
	case h.Service == ECR, h.Service == Harbor && (sent || r.URL.Path == "/v2/_catalog"):
		challenge = `Basic realm="model"`
	case repository != "":
		challenge += fmt.Sprintf(`,scope="repository:%s:%s"`, repository, h.action(r))
	case h.Service == GHCR:
		challenge += `,scope="repository:user/image:pull"`
	}
	w.Header().Set("WWW-Authenticate", challenge)
	refuse(w, http.StatusUnauthorized, "UNAUTHORIZED", "")
}

func (h *Hosted) issueToken(w http.ResponseWriter, r *http.Request) {
	granted := access{user: h.loggedIn(r)}
	scopes := r.URL.Query()["scope"]
	if !granted.user && (r.Header.Get("Authorization") != "" || len(scopes) == 0) {
		refuse(w, http.StatusUnauthorized, "UNAUTHORIZED", "")
		return
	}
	for _, scope := range scopes {
		repository, actions, _ := strings.Cut(strings.TrimPrefix(scope, "repository:"), ":")
		switch {
		case h.Service == Quay && !quayScopePattern.MatchString(scope):
			refuse(w, http.StatusBadRequest, "INVALID_REQUEST", "")
			return
		case h.Service == GHCR && !granted.user && !h.inProject(repository):
			refuse(w, http.StatusForbidden, "DENIED", "")
			return
		}
		granted.allowed = append(granted.allowed, h.grant(granted.user, repository, strings.Split(actions, ","))...)
	}
	token := rand.Text()
	h.tokens[token] = granted
	_, _ = fmt.Fprintf(w, `{"token":%q}`, token)
}

func (h *Hosted) grant(user bool, repository string, actions []string) (allowed []string) {
	if !h.inProject(repository) {
		return nil
	}
	if user && slices.Contains(actions, "push") {
		h.repositories[repository] = true
	}
	for _, action := range actions {
		if (user || h.Public && action == "pull") && (h.Service != Quay || h.repositories[repository]) {
			allowed = append(allowed, repository+":"+action)
		}
	}
	return allowed
}

// changesImmutableTag is true even if a push would not change the tag's digest.
func (h *Hosted) changesImmutableTag(r *http.Request, repository, reference string) bool {
	if h.immutable == nil || h.action(r) == "pull" {
		return false
	}
	tags, _ := h.registry.Client.Tags(r.Context(), repository) // A new repository has none.
	return slices.ContainsFunc(tags, func(tag string) bool {
		if !h.immutable.MatchString(tag) || r.Method == http.MethodPut {
			return h.immutable.MatchString(tag) && tag == reference
		}
		digest, _ := h.registry.Client.Resolve(r.Context(), repository, tag)
		return h.Service == Harbor && digest == reference
	})
}

func refuse(w http.ResponseWriter, status int, code, message string) {
	w.WriteHeader(status)
	_, _ = fmt.Fprintf(w, `{"errors":[{"code":%q,"message":%q}]}`, code, message)
}
