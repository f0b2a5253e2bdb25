package release

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// repositoryValue matches image.repository in values.yaml. The file is edited as
// text to keep its comments, which "helm show values" prints.
var repositoryValue = regexp.MustCompile(`(?m)^ {2}repository: .*$`)

// writeChart packages the chart with the release's version and image repository.
func (b *builder) writeChart(ctx context.Context) error {
	chart := filepath.Join(b.work, "chart")
	// -L copies the files that the chart links to elsewhere in the repository.
	if _, err := output(process.Command(ctx, "cp", "-RL", filepath.Join(b.Root, "cluster/charts/provider-finops"), chart)); err != nil {
		return err
	}
	file := filepath.Join(chart, "values.yaml")
	values, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if len(repositoryValue.FindAll(values, -1)) != 1 {
		return errors.New("values.yaml must set exactly one repository")
	}
	if err := writePublic(file, repositoryValue.ReplaceAllLiteral(values, []byte("  repository: "+b.imageRepository()))); err != nil {
		return err
	}
	_, err = output(process.Command(ctx, b.tools.helm, "package", chart, "--version="+b.number(), "--app-version="+b.Version, "--destination="+b.dist))
	return err
}

func (b *builder) pushChart(ctx context.Context) error {
	repository := "oci://" + b.Registry + "/charts"
	_, _ = fmt.Fprintf(b.progress, "pushing %s/provider-finops:%s\n", repository, b.number())
	args := []string{"push", filepath.Join(b.dist, "provider-finops-"+b.number()+".tgz"), repository}
	// The image client also falls back to HTTP for these hosts.
	if host, _, _ := net.SplitHostPort(b.Registry); host == "127.0.0.1" || host == "localhost" {
		args = append(args, "--plain-http")
	}
	_, err := output(process.Command(ctx, b.tools.helm, args...))
	return err
}
