// Package registries holds what the catalog's controllers share about Registry objects:
// their OCI clients, and whether one is being scanned.
package registries

import (
	"context"
	"fmt"
	"reflect"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/oci"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

const (
	// secretTTL is the longest that a rotated Secret goes unnoticed. Secrets are not
	// watched, because that needs permission to list all of them.
	secretTTL = 30 * time.Second

	webhookTokenKey = "webhookToken"
)

// A Pool keeps one client per Registry, to reuse its connections and tokens. It is safe
// for concurrent use.
type Pool struct {
	secrets client.Reader
	clock   clock.PassiveClock

	mu          sync.Mutex
	connections map[client.ObjectKey]*connection
}

// A connection is the cached state of one Registry.
type connection struct {
	mu         sync.Mutex
	secretName string
	secret     map[string][]byte
	readAt     time.Time
	config     oci.Config
	client     *oci.Client
}

// NewPool returns an empty pool. secrets must be an uncached reader.
func NewPool(secrets client.Reader, clock clock.PassiveClock) *Pool {
	return &Pool{secrets: secrets, clock: clock, connections: map[client.ObjectKey]*connection{}}
}

// Client returns a client for the Registry's current spec and Secret, without contacting
// the registry. Callers must not close it. A missing or invalid Secret fails with
// AuthenticationFailed.
func (p *Pool) Client(ctx context.Context, registry *v1alpha1.Registry) (*oci.Client, error) {
	c := p.connection(registry)
	c.mu.Lock()
	defer c.mu.Unlock()
	secret, err := p.secret(ctx, c, registry)
	if err != nil {
		return nil, err
	}
	config := oci.Config{Host: registry.Spec.Hostname, PlainHTTP: registry.Spec.PlainHTTP, CABundle: []byte(registry.Spec.CABundle)}
	_, hasToken := secret[webhookTokenKey]
	if tokenOnly := hasToken && len(secret) == 1; registry.Spec.SolarSecretRef != nil && !tokenOnly {
		if config.Credential, err = oci.CredentialFromSecret(secret, config.Host); err != nil {
			return nil, problem.New(problem.AuthenticationFailed, "spec.solarSecretRef: Secret %s: %v", c.secretName, err)
		}
	}
	if c.client != nil && reflect.DeepEqual(config, c.config) {
		return c.client, nil
	}
	replacement, err := oci.New(config)
	if problem.ReasonOf(err) == problem.TLSError {
		return nil, problem.New(problem.TLSError, "spec.caBundle: %v", err)
	} else if err != nil {
		return nil, problem.New(problem.RegistryUnreachable, "spec.hostname: %v", err)
	}
	c.config = config
	c.client = replacement // The old client's idle connections time out.
	return replacement, nil
}

// WebhookToken returns the token that the registry's notifications must carry, or ""
// if none is configured. An empty token is an error, so that it cannot disable the check.
func (p *Pool) WebhookToken(ctx context.Context, registry *v1alpha1.Registry) (string, error) {
	c := p.connection(registry)
	c.mu.Lock()
	defer c.mu.Unlock()
	secret, err := p.secret(ctx, c, registry)
	value, ok := secret[webhookTokenKey]
	token := strings.TrimSpace(string(value))
	if ok && token == "" {
		return "", problem.New(problem.AuthenticationFailed, "spec.solarSecretRef: Secret %s: %s is empty; set it or remove the key", c.secretName, webhookTokenKey)
	}
	return token, err
}

// Expire makes the next call for the Registry read its Secret again.
func (p *Pool) Expire(registry *v1alpha1.Registry) {
	c := p.connection(registry)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.readAt = time.Time{}
}

// Forget drops the client and the credentials of a deleted Registry.
func (p *Pool) Forget(key client.ObjectKey) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.connections, key)
}

func (p *Pool) connection(registry *v1alpha1.Registry) *connection {
	p.mu.Lock()
	defer p.mu.Unlock()
	key := client.ObjectKeyFromObject(registry)
	if p.connections[key] == nil {
		p.connections[key] = &connection{}
	}
	return p.connections[key]
}

// secret returns the data of the Registry's Secret. The caller holds c.mu.
func (p *Pool) secret(ctx context.Context, c *connection, registry *v1alpha1.Registry) (map[string][]byte, error) {
	ref := registry.Spec.SolarSecretRef
	if ref == nil {
		return map[string][]byte{}, nil
	}
	if ref.Name == c.secretName && p.clock.Since(c.readAt) < secretTTL {
		return c.secret, nil
	}
	var secret corev1.Secret
	if err := p.secrets.Get(ctx, client.ObjectKey{Namespace: registry.Namespace, Name: ref.Name}, &secret); apierrors.IsNotFound(err) {
		return nil, problem.New(problem.AuthenticationFailed, "spec.solarSecretRef: Secret %s does not exist; create it in namespace %s", ref.Name, registry.Namespace)
	} else if err != nil {
		return nil, fmt.Errorf("spec.solarSecretRef: cannot read Secret %s: %w", ref.Name, err)
	}
	c.secretName = ref.Name
	c.secret = secret.Data
	c.readAt = p.clock.Now()
	return c.secret, nil
}
