package catalog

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

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/inventory"
	"github.com/provider-finops/provider-finops/internal/clients/oci"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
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
}

// checkLogin names the missing one of --username and --password-stdin. The error of a cobra flag
// group does not say how to fix it.
func checkLogin(cmd *cobra.Command) error {
	switch given := cmd.Flags().Changed; {
	case given("username") && !given("password-stdin"):
		return errors.New("--username needs --password-stdin: add it, and pipe the password to the command")
	case given("password-stdin") && !given("username"):
		return errors.New("--password-stdin needs --username: add it, or remove both to use the Docker configuration")
	}
	return nil
}

// open returns a client for a registry on the command line. It sends no request.
func (f *registryFlags) open(ctx context.Context, env Environment, text string) (inventory.Registry, error) {
	l, err := parseLocation(text)
	if err != nil {
		return inventory.Registry{}, err
	}
	r := inventory.Registry{Options: entry.Options{Host: l.host, PlainHTTP: f.plainHTTP || l.plainHTTP}, SubPath: l.subPath}
	credential, err := f.credential(ctx, env, l.host)
	if err != nil {
		return inventory.Registry{}, err
	}
	r.Client, err = f.newClient(oci.Config{Host: r.Host, PlainHTTP: r.PlainHTTP, Credential: credential})
	return r, err
}

// openObjects returns clients for Registry objects, with the user's own credentials. Others
// may have written the objects, so plainHTTP alone does not send a password without TLS.
func (f *registryFlags) openObjects(ctx context.Context, env Environment, objects []v1alpha1.Registry) (registries []inventory.Registry, err error) {
	for _, obj := range objects {
		r := inventory.Registry{Options: entry.Options{Host: obj.Spec.Hostname, Aliases: obj.Spec.Aliases}}
		config := oci.Config{Host: r.Host, PlainHTTP: obj.Spec.PlainHTTP, CABundle: []byte(obj.Spec.CABundle)}
		if !config.PlainHTTP || f.plainHTTP {
			config.Credential, err = dockerCredential(ctx, env, r.Host)
			if err != nil {
				return nil, fmt.Errorf("cannot use Registry %s/%s: %w", obj.Namespace, obj.Name, err)
			}
		}
		r.Client, err = f.newClient(config)
		if err != nil {
			return nil, fmt.Errorf("cannot use Registry %s/%s: %w", obj.Namespace, obj.Name, err)
		}
		registries = append(registries, r)
	}
	return registries, nil
}

func (f *registryFlags) newClient(config oci.Config) (*oci.Client, error) {
	if f.caFile != "" {
		bundle, err := os.ReadFile(f.caFile)
		if err != nil {
			return nil, fmt.Errorf("--ca-file: %w", err)
		}
		config.CABundle = fmt.Appendf(config.CABundle, "\n%s", bundle)
	}
	return oci.New(config)
}

func (f *registryFlags) credential(ctx context.Context, env Environment, host string) (auth.Credential, error) {
	if f.passwordStdin && f.passwordHost == "" {
		text, err := io.ReadAll(io.LimitReader(env.Stdin, 64<<10))
		f.passwordHost = host
		f.password = strings.TrimRight(string(text), "\r\n")
		if err != nil || f.password == "" {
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
	// The library's errors can quote the credential.
	unreadable := fmt.Errorf("cannot get the credentials for %s from %s or its credential helper: log in again, or use --username and --password-stdin", host, path)
	store, err := credentials.NewStore(path, credentials.StoreOptions{})
	if err != nil {
		return auth.EmptyCredential, unreadable
	}
	credential, err = store.Get(ctx, credentials.ServerAddressFromRegistry(host))
	if err != nil {
		return auth.EmptyCredential, unreadable
	}
	return credential, nil
}
