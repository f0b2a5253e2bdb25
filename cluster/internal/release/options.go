package release

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// AllPlatforms lists the platforms of a complete release.
const AllPlatforms = "linux/amd64,linux/arm64,darwin/amd64,darwin/arm64,windows/amd64"

var (
	// Build metadata is excluded because an image tag cannot contain "+".
	versionPattern  = regexp.MustCompile(`^v(0|[1-9]\d*)(\.(0|[1-9]\d*)){2}(-[0-9A-Za-z-]+(\.[0-9A-Za-z-]+)*)?$`)
	registryPattern = regexp.MustCompile(`^[a-z0-9-]+((\.[a-z0-9-]+)+(:\d+)?|:\d+)(/[a-z0-9]+([._-][a-z0-9]+)*)*$`)
)

// Options describe a release. Errors name them by their make variables.
type Options struct {
	Version   string   // Semantic version with a leading v.
	Registry  string   // Host and optional path under which the artifacts are published.
	Platforms []string // GOOS/GOARCH pairs from AllPlatforms.
	Root      string   // Root of the repository.
	Output    string   // Directory that gets a subdirectory named after Version.
	Push      bool     // Whether to upload the image, package and chart.
}

func (o Options) validate() error {
	var errs []error
	if !versionPattern.MatchString(o.Version) {
		errs = append(errs, fmt.Errorf("VERSION %q is not a semantic version with a leading v; use, for example, VERSION=v0.2.0", o.Version))
	}
	if !registryPattern.MatchString(o.Registry) {
		// The value is not repeated: a mistaken URL may contain a password.
		errs = append(errs, errors.New("REGISTRY must be a lowercase host with an optional path, without scheme, credentials or tag; use, for example, REGISTRY=registry.example.org/finops"))
	}
	for i, platform := range o.Platforms {
		if !slices.Contains(strings.Split(AllPlatforms, ","), platform) || slices.Contains(o.Platforms[:i], platform) {
			errs = append(errs, fmt.Errorf("PLATFORMS entry %q is unknown or repeated; choose from %s", platform, AllPlatforms))
		}
	}
	if len(o.imageArchitectures()) == 0 {
		errs = append(errs, errors.New("PLATFORMS has no Linux platform for the image; add linux/amd64"))
	}
	return errors.Join(errs...)
}

func (o Options) imageArchitectures() []string {
	var architectures []string
	for _, platform := range o.Platforms {
		if architecture, ok := strings.CutPrefix(platform, "linux/"); ok {
			architectures = append(architectures, architecture)
		}
	}
	return architectures
}

// number returns the version without its v, as Helm and the file names use it.
func (o Options) number() string { return strings.TrimPrefix(o.Version, "v") }

func (o Options) imageRepository() string { return o.Registry + "/provider-finops" }

func (o Options) imageReference() string { return o.imageRepository() + ":" + o.Version }

func (o Options) packageReference(pkg string) string {
	return o.Registry + "/xpkg/" + pkg + ":" + o.Version
}
