package images

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
)

const dockerHub = "docker.io"

// Declared is an OCI resource of a component, as a Target finds it.
type Declared struct {
	Resource   string `json:"resource"`
	Host       string `json:"host"`
	Repository string `json:"repository"`
	Tag        string `json:"tag,omitempty"`
	Digest     string `json:"digest,omitempty"`
	// Mirror is the host from which the Target pulls it.
	Mirror string `json:"mirror"`
	// Copy is true if Host is a registry of the catalog. A transfer may then have replaced
	// the host that the author wrote, and added a prefix to the repository.
	Copy bool `json:"copy,omitempty"`
	// Prefix is the path below which the component is stored.
	Prefix string `json:"prefix,omitempty"`
	// Untagged is true if Tag does not lead to Digest on Mirror.
	Untagged bool `json:"untagged,omitempty"`
	// Missing is true if no Registry that is bound to the Target has it.
	Missing bool `json:"missing,omitempty"`
}

// Name returns the reference that the component declares, preferring its tag.
func (d Declared) Name() string {
	if d.Tag == "" && d.Digest != "" {
		return d.Host + "/" + d.Repository + "@" + d.Digest
	}
	return strings.TrimSuffix(d.Host+"/"+d.Repository+":"+d.Tag, ":")
}

// Location returns the reference from which the Target pulls it, preferring its digest.
func (d Declared) Location() string {
	if d.Digest != "" {
		return d.Mirror + "/" + d.Repository + "@" + d.Digest
	}
	return strings.TrimSuffix(d.Mirror+"/"+d.Repository+":"+d.Tag, ":")
}

// Serves reports whether a reference pulls this image from the mirror.
func (d Declared) Serves(reference string) bool {
	image, err := parse(reference)
	if err != nil || d.Missing || !d.at(d.Mirror, image) {
		return false
	}
	if image.Digest != "" {
		return image.Digest == cmp.Or(d.Digest, image.Digest)
	}
	return !d.Untagged && (d.Tag != "" || d.Digest == "") && cmp.Or(image.Tag, "latest") == cmp.Or(d.Tag, "latest")
}

func (d Declared) at(host string, image ocm.Image) bool {
	own := normalize(ocm.Image{Host: host, Repository: d.Repository})
	return own.Host == image.Host && own.Repository == image.Repository
}

// exact reports whether image has the declared repository, on its own host or the mirror.
func (d Declared) exact(image ocm.Image) bool { return d.at(d.Host, image) || d.at(d.Mirror, image) }

// copyOf reports whether a transfer can have made d from the repository of image.
func (d Declared) copyOf(image ocm.Image) bool {
	short := image.Repository
	suffix := image.Repository
	if image.Host == dockerHub { // A mirror need not keep "library/".
		short = strings.TrimPrefix(short, "library/")
	}
	// Before a single segment, anything but the component's prefix or the host could be a vendor.
	if !strings.Contains(suffix, "/") {
		suffix = image.Host + "/" + suffix
	}
	return d.Copy && (d.Repository == short || d.Repository == d.Prefix+"/"+short || strings.HasSuffix("/"+d.Repository, "/"+suffix))
}

// A Set has the declared images of a component, ordered by resource name.
type Set []Declared

// repository returns the declared images of the repository of image.
func (s Set) repository(image ocm.Image) Set {
	if exact := s.filter(func(d Declared) bool { return d.exact(image) }); len(exact) > 0 {
		return exact
	}
	return s.filter(func(d Declared) bool { return d.copyOf(image) })
}

func (s Set) filter(keep func(Declared) bool) (kept Set) {
	for _, d := range s {
		if keep(d) {
			kept = append(kept, d)
		}
	}
	return kept
}

// Match returns the declared image that a reference names. all are the uses in the same
// component. The error continues a sentence that starts with the reference.
func (s Set) Match(reference string, all []Use) (Declared, error) {
	image, err := parse(reference)
	if err != nil {
		return Declared{}, errors.New("is not a valid reference; correct the values or the manifest")
	}
	same := s.repository(image)
	found := same.filter(func(d Declared) bool {
		return image.Digest != "" && d.Digest == image.Digest || image.Digest == "" && d.Tag == cmp.Or(image.Tag, "latest")
	})
	switch {
	case len(found) > 0:
	case image.Digest != "": // Equal digests are the same image in any repository.
		found = s.filter(func(d Declared) bool { return d.Digest == image.Digest })
		if len(found) == 0 { // Without a registry, the digest of a declared tag is not known.
			found = same.filter(func(d Declared) bool { return d.Digest == "" && (image.Tag == "" || d.Tag == image.Tag) })
		}
		found = found[:min(len(found), 1)]
		if len(found) == 1 {
			found[0].Digest = image.Digest
		}
	case image.Tag == "":
		found = same
	case len(same) == 1 && same[0].Tag == "" && same[0].Digest != "" && !s.hasOtherTag(same[0], image.Tag, all):
		found = same // The author pinned the repository's only tag.
	}
	if len(found) == 0 {
		return Declared{}, s.undeclared(image, same)
	}
	if slices.ContainsFunc(found, func(d Declared) bool { return d.Location() != found[0].Location() }) {
		return Declared{}, fmt.Errorf("matches several resources (%s); write the full name and tag of one", found.names())
	}
	return found[0], nil
}

func (s Set) hasOtherTag(d Declared, tag string, all []Use) bool {
	return slices.ContainsFunc(all, func(u Use) bool {
		other, err := parse(u.Image)
		return err == nil && other.Digest == "" && other.Tag != "" && other.Tag != tag && slices.Contains(s.repository(other), d)
	})
}

func (s Set) undeclared(image ocm.Image, same Set) error {
	if len(same) == 0 {
		same = s.filter(func(d Declared) bool { return path.Base(d.Repository) == path.Base(image.Repository) })
	}
	if len(same) > 0 {
		return fmt.Errorf("is not declared, only %s; use that, or add a resource of type ociImage to the component", same.names())
	}
	return errors.New("is not declared; add a resource of type ociImage to the component")
}

func (s Set) names() string {
	names := make([]string, min(len(s), 3))
	for i := range names {
		names[i] = s[i].Name()
	}
	return strings.Join(names, ", ")
}

// advise returns what to do about a word outside an image field, or "" if it is harmless.
func (s Set) advise(word string, isImage bool) string {
	if !isImage && !slices.ContainsFunc(s, func(d Declared) bool { return strings.Contains(word, path.Base(d.Repository)) }) {
		return "" // Saves parsing most words.
	}
	image, err := parse(word)
	if err != nil {
		return ""
	}
	same := s.repository(image)
	if !strings.Contains(word, "/") && !isImage { // Such as postgres:5432.
		same = same.filter(func(d Declared) bool { return d.Tag == image.Tag })
	}
	bare := image.Tag == "" && image.Digest == ""
	switch {
	case slices.ContainsFunc(same, func(d Declared) bool { return d.Serves(word) || bare && !d.Missing && d.at(d.Mirror, image) }):
		return ""
	case len(same) > 0:
		return "if it is pulled, set it to the Host, Repository and Digest of resource " + same[0].Resource + " with a values template"
	case isImage:
		return "if it is pulled, declare it as a resource and set it with a values template"
	}
	return ""
}

// parse reads a reference as a container runtime does.
func parse(reference string) (ocm.Image, error) {
	image, err := ocm.ParseImage(reference)
	if err != nil {
		return ocm.Image{}, err
	}
	if strings.Contains(reference, "//") || strings.Contains(image.Tag, "+") {
		return ocm.Image{}, errors.New("a container runtime accepts neither a scheme nor a plus sign")
	}
	return normalize(image), nil
}

func normalize(image ocm.Image) ocm.Image {
	image.Host = strings.ToLower(image.Host)
	if image.Host == "index.docker.io" || image.Host == "registry-1.docker.io" {
		image.Host = dockerHub
	}
	if image.Host == dockerHub && !strings.Contains(image.Repository, "/") {
		image.Repository = "library/" + image.Repository
	}
	return image
}
