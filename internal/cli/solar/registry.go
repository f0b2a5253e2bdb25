package solar

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"oras.land/oras-go/v2/registry"
	"oras.land/oras-go/v2/registry/remote/auth"
	"oras.land/oras-go/v2/registry/remote/credentials"

	"github.com/provider-finops/provider-finops/internal/clients/oci"
)

// A location is a registry and the repository prefix of its components.
type location struct {
	host, subPath string
	plainHTTP     bool
}

// parseLocation does not quote the text in its error, because it could hold a password.
func parseLocation(text string) (location, error) {
	l := location{plainHTTP: strings.HasPrefix(text, "http://")}
	for _, scheme := range []string{"oci://", "http://", "https://"} {
		text = strings.TrimPrefix(text, scheme)
	}
	l.host, l.subPath, _ = strings.Cut(strings.TrimRight(text, "/"), "/")
	name := registry.Reference{Registry: l.host, Repository: l.subPath}
	if name.ValidateRegistry() != nil || l.subPath != "" && name.ValidateRepository() != nil {
		return l, errors.New("a registry must have the form [oci://|http://]HOST[:PORT][/PATH], with a lower-case path and no user")
	}
	return l, nil
}

// registryFlags say how to connect to the registries named on the command line.
type registryFlags struct {
	plainHTTP, passwordStdin bool
	caFile, username         string

	passwordHost, password string // The password is sent only to the first host.
}

func (f *registryFlags) add(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.plainHTTP, "plain-http", false, "Connect to the registry without TLS")
	cmd.Flags().StringVar(&f.caFile, "ca-file", "", "Also trust the PEM certificates in `FILE`")
	cmd.Flags().StringVar(&f.username, "username", "", "Registry `USER` (default: from the Docker configuration)")
	cmd.Flags().BoolVar(&f.passwordStdin, "password-stdin", false, "Read the registry password from standard input")
	cmd.MarkFlagsRequiredTogether("username", "password-stdin")
}

// connect returns a client that the caller must close. It sends no request.
func (f *registryFlags) connect(ctx context.Context, env Environment, l location) (_ *oci.Client, err error) {
	config := oci.Config{Host: l.host, PlainHTTP: f.plainHTTP || l.plainHTTP}
	if f.caFile != "" {
		if config.CABundle, err = os.ReadFile(f.caFile); err != nil {
			return nil, fmt.Errorf("--ca-file: %w", err)
		}
	}
	if config.Credential, err = f.credential(ctx, env, l.host); err != nil {
		return nil, err
	}
	return oci.New(config)
}

func (f *registryFlags) credential(ctx context.Context, env Environment, host string) (auth.Credential, error) {
	if f.passwordStdin && f.passwordHost == "" {
		text, err := io.ReadAll(io.LimitReader(env.Stdin, 64<<10))
		if f.passwordHost, f.password = host, strings.TrimRight(string(text), "\r\n"); err != nil || f.password == "" {
			return auth.EmptyCredential, errors.New("--password-stdin: standard input has no password")
		}
	}
	if host == f.passwordHost {
		return auth.Credential{Username: f.username, Password: f.password}, nil
	}
	return dockerCredential(ctx, env, host)
}

// dockerCredential returns what "docker login" stored, or the empty credential.
func dockerCredential(ctx context.Context, env Environment, host string) (credential auth.Credential, err error) {
	dir := env.Getenv("DOCKER_CONFIG")
	for _, name := range []string{"HOME", "USERPROFILE"} {
		if home := env.Getenv(name); dir == "" && home != "" {
			dir = filepath.Join(home, ".docker")
		}
	}
	if dir == "" {
		return credential, nil
	}
	path := filepath.Join(dir, "config.json")
	store, err := credentials.NewStore(path, credentials.StoreOptions{})
	if err == nil {
		credential, err = store.Get(ctx, credentials.ServerAddressFromRegistry(host))
	}
	if err != nil { // The library's message can quote the credential.
		return credential, fmt.Errorf("cannot get the credentials for %s from %s or its credential helper: log in again, or use --username and --password-stdin", host, path)
	}
	return credential, nil
}
