package oci_test

import (
	"errors"
	"net/http"
	"testing"

	"oras.land/oras-go/v2/registry/remote/auth"

	"github.com/provider-finops/provider-finops/internal/clients/oci"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

// login returns a client of the proxy's model.
func login(t *testing.T, proxy *registrytest.Proxy, password string) *oci.Client {
	config := proxy.Config
	config.Credential = auth.Credential{Username: registrytest.Username, Password: password}
	return registrytest.NewClient(t, config)
}

func TestAnonymousAccessToPublicRepositories(t *testing.T) {
	r := registrytest.Start(t, registrytest.Options{})
	r.Push(t, "sub", registrytest.Component("example.com/app:1.0.0"))
	for name, service := range map[string]registrytest.Service{"Harbor": registrytest.Harbor, "GHCR": registrytest.GHCR, "Quay": registrytest.Quay} {
		t.Run(name, func(t *testing.T) {
			proxy := r.Proxy(t)
			hosted := proxy.Model(registrytest.Model{Service: service, Project: "sub", Public: true})
			hosted.CreateRepository(app.Path())
			for range 2 { // The second time, the cached tokens have expired.
				check.OK(t, proxy.Client.Ping(t.Context()))
				_, err := proxy.Client.Repositories(t.Context())
				check.Want(t, err, problem.NotFound, "does not list")
				_, err = proxy.Client.Read(t.Context(), app, "1.0.0")
				check.OK(t, err)
				hosted.Expire(registrytest.Password)
			}
			_, err := proxy.Client.Tags(t.Context(), "private/app")
			check.Equal(t, problem.ReasonOf(err), problem.AuthenticationFailed)
			check.Want(t, login(t, proxy, "wrong").Ping(t.Context()), problem.AuthenticationFailed, "401")
		})
	}
}

func TestQuay(t *testing.T) {
	proxy := registrytest.Start(t, registrytest.Options{}).Proxy(t)
	proxy.Model(registrytest.Model{Service: registrytest.Quay, Project: "team"})
	c, ctx := login(t, proxy, registrytest.Password), t.Context()
	artifact := registrytest.Pack(t, registrytest.Component("example.com/app:1.0.0"))

	_, err := c.Resolve(ctx, "team/index", "current")
	check.Want(t, err, problem.AuthenticationFailed, "repository or its project exists")
	_, err = c.ResolveForPush(ctx, "team/index", "current")
	check.Want(t, err, problem.NotFound, "current")
	_, err = c.ResolveForPush(ctx, "other/index", "current")
	check.Want(t, err, problem.AuthenticationFailed, "401")

	check.OK(t, c.PushManifest(ctx, "team/new", artifact.Manifest, artifact.Blobs, "v1"))
	repositories, err := c.Repositories(ctx)
	check.OK(t, err)
	check.Equal(t, repositories, []string{"team/new"})
	check.OK(t, c.Delete(ctx, "team/new", artifact.Manifest.Describe().Digest.String(), "v1"))
	_, err = c.Resolve(ctx, "team/new", "v1")
	check.Want(t, err, problem.NotFound, "v1")
}

func TestRepositoryMustBeCreated(t *testing.T) {
	proxy := registrytest.Start(t, registrytest.Options{}).Proxy(t)
	hosted := proxy.Model(registrytest.Model{Service: registrytest.ECR})
	c, artifact := login(t, proxy, registrytest.Password), registrytest.Pack(t, registrytest.Component("example.com/app:1.0.0"))
	check.Want(t, c.Push(t.Context(), "sub", artifact), problem.PushFailed, app.Path()+": the repository does not exist; create it")
	hosted.CreateRepository(app.Path())
	check.OK(t, c.Push(t.Context(), "sub", artifact))

	proxy.Intercept("uploads", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	check.Want(t, registrytest.NewClient(t, proxy.Config).Push(t.Context(), "other", artifact), problem.RegistryUnreachable, "check that the repository exists")
}

func TestImmutableTags(t *testing.T) {
	r := registrytest.Start(t, registrytest.Options{})
	first, second := registrytest.Pack(t, registrytest.Component("example.com/app:1.0.0")), registrytest.Pack(t, registrytest.Component("example.com/app:2.0.0"))
	for project, service := range map[string]registrytest.Service{"harbor": registrytest.Harbor, "ecr": registrytest.ECR} {
		t.Run(project, func(t *testing.T) {
			proxy, path := r.Proxy(t), project+"/app"
			hosted := proxy.Model(registrytest.Model{Service: service, Project: project})
			hosted.CreateRepository(path)
			hosted.SetImmutable(".")
			c := login(t, proxy, registrytest.Password)
			for range 2 {
				check.OK(t, c.PushManifest(t.Context(), path, first.Manifest, first.Blobs, "v1"))
			}
			err := c.PushManifest(t.Context(), path, second.Manifest, second.Blobs, "v1")
			check.Want(t, err, problem.PushFailed, "exempt it")
			check.Equal(t, errors.Is(err, oci.ErrTagImmutable), true)

			err = c.Delete(t.Context(), path, first.Manifest.Describe().Digest.String())
			check.Equal(t, errors.Is(err, oci.ErrDeleteRefused), service == registrytest.Harbor)
		})
	}
}
