package constructor

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/provider-finops/provider-finops/internal/kube/manifest"
)

const chartMediaType = "application/vnd.cncf.helm.chart.content.v1.tar+gzip"

// readChart returns a packaged Helm chart as it is, and packages a chart directory.
func readChart(path string) ([]byte, error) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		data, err := readFile(path)
		if err != nil {
			return nil, err
		}
		if !bytes.HasPrefix(data, []byte("\x1f\x8b")) { // The gzip signature.
			return nil, fmt.Errorf("%s must be a chart directory or a .tgz file", path)
		}
		return data, nil
	}
	name, err := chartName(path)
	if err != nil {
		return nil, err
	}
	ignore, err := readFile(filepath.Join(path, ".helmignore"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	ignore, err = manifest.ToUTF8(ignore)
	if err != nil {
		return nil, err
	}
	exclude := []string{"templates/.?*"} // Helm's default.
	for line := range strings.Lines(string(ignore)) {
		line = strings.TrimSpace(line)
		if line != "" && line[0] != '#' {
			exclude = append(exclude, line)
		}
	}
	data, err := archive(path, name, nil, exclude)
	if err != nil {
		return nil, err
	}
	return compress(data)
}

// chartName validates the Chart.yaml in dir and returns its name.
func chartName(dir string) (string, error) {
	file := filepath.Join(dir, "Chart.yaml")
	text, err := readFile(file)
	if err != nil {
		return "", err
	}
	var chart struct {
		Name         string `yaml:"name"`
		Version      string `yaml:"version"`
		Dependencies []struct {
			Name string `yaml:"name"`
		} `yaml:"dependencies"`
	}
	if err := yaml.Unmarshal(text, &chart); err != nil {
		return "", fmt.Errorf("%s: %w", file, err)
	}
	if strings.Trim(chart.Name, ".") == "" || strings.ContainsAny(chart.Name, `/\`) || chart.Version == "" {
		return "", fmt.Errorf("%s needs a version, and a name without slashes", file)
	}
	for _, dependency := range chart.Dependencies {
		if found, _ := fs.Glob(os.DirFS(dir), "charts/"+dependency.Name+"*"); len(found) == 0 {
			return "", fmt.Errorf("%s: dependency %q is not in charts/: run helm dependency build", file, dependency.Name)
		}
	}
	return chart.Name, nil
}
