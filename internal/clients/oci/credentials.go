package oci

import (
	"encoding/base64"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"oras.land/oras-go/v2/registry/remote/auth"

	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

type dockerAuth struct {
	Auth          string `json:"auth"`
	Username      string `json:"username"`
	Password      string `json:"password"`
	IdentityToken string `json:"identitytoken"`
	RegistryToken string `json:"registrytoken"`
}

// CredentialFromSecret returns the credential for host from the data of a Secret with
// the key .dockerconfigjson, or the keys username and password. It never runs a
// credential helper. It fails with AuthenticationFailed.
func CredentialFromSecret(data map[string][]byte, host string) (auth.Credential, error) {
	text, ok := data[".dockerconfigjson"]
	if !ok {
		return dockerAuth{Username: string(data["username"]), Password: string(data["password"])}.credential()
	}
	var config struct {
		Auths map[string]dockerAuth `json:"auths"`
	}
	if json.Unmarshal(text, &config) != nil { // The parser's message can quote the input.
		return auth.EmptyCredential, problem.New(problem.AuthenticationFailed, ".dockerconfigjson is not a valid Docker configuration")
	}
	if entry, ok := config.Auths[host]; ok {
		return entry.credential()
	}
	for _, server := range slices.Sorted(maps.Keys(config.Auths)) {
		name, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(server, "https://"), "http://"), "/")
		if strings.EqualFold(name, host) || name == "index.docker.io" && host == "docker.io" {
			return config.Auths[server].credential()
		}
	}
	return auth.EmptyCredential, problem.New(problem.AuthenticationFailed, ".dockerconfigjson has no entry for %s in auths", host)
}

func (a dockerAuth) credential() (auth.Credential, error) {
	if a.Auth != "" {
		pair, err := base64.StdEncoding.DecodeString(a.Auth)
		if err != nil {
			return auth.EmptyCredential, problem.New(problem.AuthenticationFailed, "auth in .dockerconfigjson must be username:password in base64")
		}
		a.Username, a.Password, _ = strings.Cut(string(pair), ":")
	}
	if (a.Username == "" || a.Password == "") && a.IdentityToken == "" && a.RegistryToken == "" {
		return auth.EmptyCredential, problem.New(problem.AuthenticationFailed, "the Secret needs a username and a password, as keys or in .dockerconfigjson")
	}
	return auth.Credential{Username: a.Username, Password: a.Password, RefreshToken: a.IdentityToken, AccessToken: a.RegistryToken}, nil
}
