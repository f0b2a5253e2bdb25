package demo

import (
	"bytes"
	"context"
	"embed"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"text/template"
	"time"
)

//go:embed manifests
var manifests embed.FS

// render returns a file of manifests with the dates of a demo that bills the given month.
func render(name string, month time.Time) ([]byte, error) {
	t, err := template.New(name).Funcs(template.FuncMap{
		"year": func(text string) string { return strings.ReplaceAll(text, "YYYY", month.Format("2006")) },
		"day":  func(n int) string { return month.AddDate(0, 0, n).Format(time.RFC3339) },
	}).ParseFS(manifests, "manifests/"+name)
	if err != nil {
		return nil, fmt.Errorf("cannot render %s: %w", name, err)
	}
	var text bytes.Buffer
	if err := t.Execute(&text, struct{ Tenants []customer }{customers}); err != nil {
		return nil, fmt.Errorf("cannot render %s: %w", name, err)
	}
	return text.Bytes(), nil
}

// apply writes a file of manifests to the state directory and applies it.
func (d *demo) apply(ctx context.Context, name string) error {
	text, err := render(name, d.month)
	if err != nil {
		return err
	}
	file := filepath.Join(d.dir, name)
	if err := os.WriteFile(file, text, 0o600); err != nil {
		return fmt.Errorf("cannot write %s: %w", name, err)
	}
	d.command("kubectl apply -f " + file)
	output, err := d.Product.Kubectl.Run(ctx, "apply", "-f", file)
	d.output(output)
	return err
}
