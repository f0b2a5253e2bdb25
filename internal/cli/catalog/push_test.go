package catalog

import (
	"encoding/base64"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/discovery"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

func TestPush(t *testing.T) {
	t.Parallel()
	r := registrytest.Start(t, registrytest.Options{})
	push := "solarctl package push --registry http://" + r.Config.Host + "/team "
	wantEqual(t, 4, strings.Count(shell{}.run(t, 0, push+examples+"base"), "pushed"))
	wantEqual(t, 4, strings.Count(shell{}.run(t, 0, push+examples+"base"), "unchanged"))
	changed := shell{stdin: "components: [{name: example.com/new, version: 1.0.0, provider: p}, {name: example.com/cert-manager, version: 1.15.0, provider: p}]"}
	wantText(t, changed.run(t, exitFindings, push+"-"), "example.com/cert-manager:1.15.0 exists with different content")
	wantText(t, changed.run(t, exitFailed, push+"- "+examples+"base"), "already defined")

	scan := discovery.Scan(t.Context(), r.Client, discovery.Options{Options: entry.Options{Host: r.Config.Host}, SubPath: "team"}, nil)
	wantEqual(t, []discovery.Problem(nil), scan.Problems)
	got := map[string]string{}
	for _, e := range scan.Changed {
		got[e.String()] = strings.TrimSpace(string(e.Entrypoint.Type) + " " + e.Resources["chart"].Values)
	}
	wantEqual(t, map[string]string{
		"example.com/cert-manager:1.15.0":    "manifests",
		"example.com/common-config:1.0.3":    "manifests",
		"example.com/platform-service:2.3.0": "manifests",
		"example.com/postgresql:16.4.0":      `helm version: "16.4.0"`,
	}, got)
	wantText(t, changed.run(t, 0, push+"- --force"), "1.0.0 pushed", "1.15.0 replaced")
}

func TestPushWithTLSAndCredentials(t *testing.T) {
	t.Parallel()
	r := registrytest.Start(t, registrytest.Options{Auth: true, TLS: true})
	push := "solarctl package push " + examples + "patch --registry " + r.Config.Host
	wantText(t, shell{}.run(t, exitFailed, push), "CA bundle")
	push += " --ca-file " + writeFile(t, "ca.crt", string(r.Config.CABundle))
	wantText(t, shell{}.run(t, exitFailed, push), "requires a username and password")
	wantText(t, shell{}.run(t, exitFailed, push+" --username me"), "--username needs --password-stdin")
	wantText(t, shell{}.run(t, exitFailed, push+" --password-stdin"), "--password-stdin needs --username")
	login := push + " --password-stdin --username " + registrytest.Username
	wantText(t, shell{}.run(t, exitFailed, login), "has no password")
	wantText(t, shell{stdin: "wrong"}.run(t, exitFailed, login), "HTTP 401")
	wantText(t, shell{stdin: registrytest.Password + "\r\n"}.run(t, 0, login), "pushed")

	docker := func(pair string) shell {
		config := fmt.Sprintf(`{"auths": {%q: {"auth": %q}}}`, r.Config.Host, base64.StdEncoding.EncodeToString([]byte(pair)))
		return shell{env: map[string]string{"DOCKER_CONFIG": filepath.Dir(writeFile(t, "config.json", config))}}
	}
	wantText(t, docker(registrytest.Username+":"+registrytest.Password).run(t, 0, push), "unchanged")
	wantEqual(t, false, strings.Contains(docker(registrytest.Password).run(t, exitFailed, push), registrytest.Password))
}

func TestPushCreatesQuayRepositories(t *testing.T) {
	t.Parallel()
	proxy := registrytest.Start(t, registrytest.Options{}).Proxy(t)
	proxy.Model(registrytest.Model{Service: registrytest.Quay, Project: "team"})
	push := "solarctl package push " + examples + "patch --password-stdin --username " + registrytest.Username + " --registry http://" + proxy.Config.Host
	user := shell{stdin: registrytest.Password}
	wantText(t, user.run(t, exitFailed, push+"/other"), "its project exists")
	wantText(t, user.run(t, 0, push+"/team"), "pushed")
	wantText(t, user.run(t, 0, push+"/team"), "unchanged")
}

func TestRegistryObjectAloneSendsNoPasswordWithoutTLS(t *testing.T) {
	t.Parallel()
	host := registrytest.Start(t, registrytest.Options{Auth: true}).Config.Host
	config := writeFile(t, "config.json", fmt.Sprintf(`{"auths": {%q: {"username": %q, "password": %q}}}`, host, registrytest.Username, registrytest.Password))
	env := Environment{Getenv: func(string) string { return filepath.Dir(config) }}
	for flag, want := range map[bool]problem.Reason{false: problem.AuthenticationFailed, true: problem.NotFound} {
		registries, err := (&registryFlags{plainHTTP: flag}).openObjects(t.Context(), env, []v1alpha1.Registry{{Spec: v1alpha1.RegistrySpec{Hostname: host, PlainHTTP: true}}})
		if err != nil {
			t.Fatal(err)
		}
		_, err = registries[0].Client.Resolve(t.Context(), "absent", "1")
		wantEqual(t, want, problem.ReasonOf(err))
	}
}
