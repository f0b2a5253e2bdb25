package catalog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/provider-finops/provider-finops/internal/catalog/constructor"
	"github.com/provider-finops/provider-finops/internal/catalog/inventory"
	"github.com/provider-finops/provider-finops/internal/core/catalog/lint"
)

// A linter holds the flags of the lint command.
type linter struct {
	query

	build           constructor.Options
	settings        inventory.LintOptions
	registries      []string
	against, failOn string
}

func lintCommand(o *options) *cobra.Command {
	l := &linter{query: query{options: o}}
	cmd := &cobra.Command{
		Use:   "lint PATH... | oci://HOST[/PATH][//COMPONENT[:VERSION]] | namespace/NAME",
		Short: "Check packages, descriptors, manifests, a registry or a catalog namespace",
		Example: `  solarctl lint examples/catalog/base
  solarctl lint oci://registry.example.com//example.com/app:1.0.0 --recursive --against inside.example.com
  solarctl lint namespace/catalog --fail-on warning`,
		RunE: func(cmd *cobra.Command, args []string) error { return l.run(cmd.Context(), args) },
	}
	cmd.Flags().BoolVar(&l.settings.Recursive, "recursive", false, "Check dependencies too; a missing one is an error")
	cmd.Flags().BoolVar(&l.settings.Check, "check", false, "Look for images, charts and blobs in the given registries")
	cmd.Flags().StringArrayVar(&l.registries, "registry", nil, "Also look in this `REGISTRY`; repeatable, implies --recursive")
	cmd.Flags().StringVar(&l.against, "against", "", "Report what a `DESTINATION` lacks: a registry or namespace/NAME; implies --recursive")
	cmd.Flags().StringVar(&l.failOn, "fail-on", string(lint.Error), "The lowest `LEVEL` that gives exit code 1: error or warning")
	cmd.Flags().StringArrayVar(&l.settings.ImageExceptions, "image-exception", nil, "Accept an `IMAGE`, as spec.imageExceptions of a Release does; repeatable")
	addBuildFlags(cmd, &l.build)
	l.addFlags(cmd)
	return cmd
}

func (l *linter) run(ctx context.Context, args []string) error {
	if l.failOn != string(lint.Error) && l.failOn != string(lint.Warning) {
		return fmt.Errorf("invalid --fail-on %q: use error or warning", l.failOn)
	}
	l.inventory = inventory.New(l.public)
	l.settings.Charts = l.Charts
	l.settings.Recursive = l.settings.Recursive || l.registries != nil || l.against != ""
	if err := l.read(ctx, args); err != nil {
		return err
	}
	if err := l.openDestination(ctx); err != nil {
		return fmt.Errorf("--against: %w", err)
	}
	report, err := l.inventory.Lint(ctx, l.settings)
	if err != nil {
		return err
	}
	return l.report(report)
}

func (l *linter) read(ctx context.Context, args []string) error {
	if len(args) == 0 && l.namespace != "" {
		args = []string{"namespace", l.namespace}
	}
	if len(args) == 0 {
		return errors.New("name what to check: files or directories, oci://HOST//COMPONENT:VERSION, or namespace/NAME")
	}
	if slices.ContainsFunc(args, func(arg string) bool { return strings.Contains(arg, "://") }) {
		if len(args) > 1 {
			return errors.New("a registry must be the only argument; add others with --registry")
		}
		name, err := l.loadRegistry(ctx, args[0])
		if err != nil {
			return err
		}
		l.settings.Registries = []inventory.Registry{*l.source}
		l.settings.Recursive = l.settings.Recursive || name == ""
	}
	files := inventory.FileOptions{Options: l.build, Namespace: cmp.Or(l.namespace, "default")}
	for _, text := range l.registries {
		r, err := l.connection.open(ctx, l.Environment, text)
		if err != nil {
			return err
		}
		l.settings.Registries = append(l.settings.Registries, r)
		files.Host = cmp.Or(files.Host, r.Host)
	}
	if namespace, ok := parseNamespace(strings.Join(args, "/")); ok {
		return l.readNamespace(ctx, namespace)
	}
	files.Stdin = l.Stdin
	if l.source == nil {
		return l.inventory.AddFiles(ctx, args, files)
	}
	return nil
}

func parseNamespace(text string) (string, bool) {
	kind, name, _ := strings.Cut(text, "/")
	return name, (kind == "namespace" || kind == "ns") && len(validation.IsDNS1123Label(name)) == 0
}

func (l *linter) readNamespace(ctx context.Context, namespace string) error {
	if err := l.connect(); err != nil {
		return err
	}
	if err := l.inventory.AddNamespace(ctx, l.cluster, namespace); err != nil {
		return err
	}
	objects, err := l.inventory.Registries(ctx, l.cluster)
	if err != nil {
		return err
	}
	l.inventory.AddProblems(objects)
	if l.settings.Check {
		registries, err := l.connection.openObjects(ctx, l.Environment, objects)
		if err != nil {
			return err
		}
		l.settings.Registries = append(l.settings.Registries, registries...)
	}
	return l.inventory.AddOfferings(ctx, l.cluster)
}

func (l *linter) openDestination(ctx context.Context) error {
	if l.against == "" {
		return nil
	}
	l.settings.Destination = inventory.New(l.public)
	if namespace, ok := parseNamespace(l.against); ok {
		if err := l.connect(); err != nil {
			return err
		}
		return l.settings.Destination.AddNamespace(ctx, l.cluster, namespace)
	}
	r, err := l.connection.open(ctx, l.Environment, l.against)
	l.settings.DestinationRegistry = &r
	return err
}

func (l *linter) report(report inventory.Report) error {
	t := newTable("CODE", "LEVEL", "SUBJECT", "MESSAGE")
	counts := map[lint.Level]int{}
	for _, f := range report.Findings {
		counts[f.Level]++
		t.Row(f.Code, f.Level, f.Subject, strings.Join(strings.Fields(f.Message), " "))
	}
	var value any = report
	if l.output == outputSARIF {
		value = sarif(report.Findings)
	}
	err := l.print(value, func(w io.Writer) {
		if len(report.Findings) > 0 {
			t.Print(w)
		}
		linef(w, "Component versions: %d, errors: %d, warnings: %d", report.Checked, counts[lint.Error], counts[lint.Warning])
	})
	if err == nil && counts[lint.Error]+counts[lint.Level(l.failOn)] > 0 {
		return findingsf("the check failed")
	}
	return err
}
