package ocm

import (
	"archive/tar"
	"bytes"
	"strings"
	"testing"

	v1 "github.com/opencontainers/image-spec/specs-go/v1"

	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

// The digest was computed independently. It covers the config and the descriptor too.
func TestPackGolden(t *testing.T) {
	d, err := Decode(service)
	check.OK(t, err)
	document, err := Encode(d)
	check.OK(t, err)
	artifact, err := Pack(document, Blob{"application/x-yaml", []byte("apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: my-platform-service\ndata:\n  greeting: hello\n")})
	check.OK(t, err)
	check.Equal(t, artifact.Manifest.Describe().Digest, "sha256:25f966ffc75819f48136a7be47acb0c918f7f7895fdcbdce01baac1f740af942")
}

// TestUnpack reads a component descriptor from an in-memory registry, in valid and
// invalid layouts. A case without a reason must succeed.
func TestUnpack(t *testing.T) {
	store := map[string][]byte{}
	fetch := func(digest string, limit int64) ([]byte, error) {
		data, ok := store[digest]
		if !ok {
			return nil, problem.New(problem.NotFound, "not found")
		}
		if int64(len(data)) > limit {
			return nil, problem.New(problem.TooLarge, "limit %d", limit)
		}
		return data, nil
	}
	put := func(mediaType, text string) v1.Descriptor {
		content := Blob{mediaType, []byte(text)}.Describe()
		store[content.Digest.String()] = []byte(text)
		return content
	}
	encode := func(value any) string {
		data, err := marshal(value)
		check.OK(t, err)
		return string(data)
	}
	image := func(config string, layers ...v1.Descriptor) string {
		return encode(v1.Manifest{Config: put(configType, config), Layers: layers})
	}
	index := func(entries ...v1.Descriptor) string { return encode(v1.Index{Manifests: entries}) }
	plain := func(text string) v1.Descriptor { return put(descriptorType+"+yaml", text) }
	tarred := func(name, text string) string {
		var out bytes.Buffer
		w := tar.NewWriter(&out)
		check.OK(t, w.WriteHeader(&tar.Header{Name: name, Size: int64(len(text))}))
		_, err := w.Write([]byte(text))
		check.OK(t, err)
		check.OK(t, w.Close())
		return image("{}", put(gardenerType+"+yaml+tar", out.String()))
	}
	layer := plain(minimalYAML)
	valid := image("{}", layer)
	annotated := func(value string) string {
		return `{"annotations":{"software.ocm.componentversion":"` + value + `"},` + valid[1:]
	}
	marked, wrongSize := put("", valid), layer
	marked.Annotations = map[string]string{"software.ocm.descriptor": "true"}
	wrongSize.Size++

	const unreadable = problem.UnreadableDescriptor
	for name, tc := range map[string]struct {
		manifest string
		reason   problem.Reason
		message  string
	}{
		"config names the layer": {manifest: image(encode(config{&layer}), plain("other"), layer)},
		"legacy config":          {manifest: strings.Replace(valid, "ocm.software.component.config", "gardener.cloud.cnudie.component.config", 1)},
		"first index entry":      {manifest: index(put("", valid), put("", "{}"))},
		"annotated index entry":  {manifest: index(put("", "{}"), marked)},
		"prefixed annotation":    {manifest: annotated("component-descriptors/example.com/app:1.0.0")},
		"config at limit":        {manifest: image(pad("{}", 65536), layer)},
		"config past limit":      {image(pad("{}", 65537), layer), unreadable, "65536"},
		"layer at limit":         {manifest: image("{}", plain(pad(minimalJSON, 4<<20)))},
		"layer past limit":       {image("{}", plain(pad(minimalJSON, 4<<20+1))), unreadable, "4194304"},
		"tar member at limit":    {manifest: tarred("/./component-descriptor.yaml", pad(minimalJSON, 4<<20))},
		"tar member past limit":  {tarred("component-descriptor.yaml", pad(minimalJSON, 4<<20+1)), unreadable, "4194304"},
		"tar without the file":   {tarred("../component-descriptor.yaml", minimalYAML), unreadable, "has no"},
		"two annotated entries":  {index(marked, marked), unreadable, "at most one"},
		"nested index":           {index(put("", index(marked))), unreadable, "nested"},
		"no layer":               {image("{}"), unreadable, "0 descriptor layers"},
		"two layers":             {image("{}", layer, layer), unreadable, "2 descriptor layers"},
		"many layers":            {`{"layers":[{}` + strings.Repeat(",{}", 1<<20) + "]}", unreadable, "100000"},
		"unknown media type":     {image(encode(config{&marked})), unreadable, "media type"},
		"missing blob":           {image("{}", Blob{MediaType: layer.MediaType}.Describe()), unreadable, "not found"},
		"invalid digest":         {index(v1.Descriptor{Digest: "latest"}), unreadable, "digest"},
		"wrong size":             {image("{}", wrongSize), problem.DigestMismatch, "declared"},
		"other artifact":         {"{}", problem.NotFound, "not a component"},
		"other name":             {image("{}", plain(yamlWith("app", "lib"))), problem.IdentityMismatch, "example.com/lib"},
		"other version":          {image("{}", plain(yamlWith("1.0.0", "v1.0.0"))), problem.IdentityMismatch, "v1.0.0"},
		"other annotation":       {annotated("example.com/app:2.0.0"), problem.IdentityMismatch, "annotation"},
	} {
		t.Run(name, func(t *testing.T) {
			check.LimitMemory(t)
			_, err := Unpack(Repository{Component: "example.com/app"}, "1.0.0", []byte(tc.manifest), fetch, fetch)
			check.Want(t, err, tc.reason, tc.message)
		})
	}
}
