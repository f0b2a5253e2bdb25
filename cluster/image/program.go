package image

import (
	"debug/buildinfo"
	"debug/elf"
	"errors"
	"fmt"
)

// A program holds the build metadata of a binary.
type program struct {
	architecture string
	revision     string // VCS revision, if stamped.
}

// inspect reads the build metadata. It rejects binaries that cannot run in a scratch image.
func inspect(binary string) (program, error) {
	file, err := elf.Open(binary)
	if err != nil {
		return program{}, fmt.Errorf("not a Linux executable: %w", err)
	}
	defer func() { _ = file.Close() }()
	for _, segment := range file.Progs {
		if segment.Type == elf.PT_INTERP {
			return program{}, errors.New("the binary is dynamically linked: build it with CGO_ENABLED=0")
		}
	}
	info, err := buildinfo.ReadFile(binary)
	if err != nil {
		return program{}, fmt.Errorf("not a Go binary: %w", err)
	}
	var p program
	for _, setting := range info.Settings {
		switch setting.Key {
		case "GOARCH":
			p.architecture = setting.Value
		case "vcs.revision":
			p.revision = setting.Value
		}
	}
	if p.architecture == "" {
		return program{}, errors.New("the build info has no GOARCH")
	}
	return p, nil
}

func (p program) labels(title string) map[string]string {
	labels := map[string]string{
		"org.opencontainers.image.title":    title,
		"org.opencontainers.image.source":   "https://github.com/provider-finops/provider-finops",
		"org.opencontainers.image.licenses": "Apache-2.0",
	}
	if p.revision != "" {
		labels["org.opencontainers.image.revision"] = p.revision
	}
	return labels
}
