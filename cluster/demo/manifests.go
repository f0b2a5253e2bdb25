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

// render returns a file of manifests with the dates of the billed month.
func (d *demo) render(name string) ([]byte, error) {
	t, err := template.New(name).Funcs(template.FuncMap{
		"year": func(text string) string { return strings.ReplaceAll(text, "YYYY", d.month.Format("2006")) },
		"day":  func(n int) string { return d.month.AddDate(0, 0, n).Format(time.RFC3339) },
	}).ParseFS(manifests, "manifests/"+name)
	if err != nil {
		return nil, fmt.Errorf("cannot render %s: %w", name, err)
	}
	var text bytes.Buffer
	if err := t.Execute(&text, map[string]any{"Tenants": customers, "CloudBill": d.hasCloudBill()}); err != nil {
		return nil, fmt.Errorf("cannot render %s: %w", name, err)
	}
	return text.Bytes(), nil
}

// apply writes a file of manifests to the state directory and applies it.
func (d *demo) apply(ctx context.Context, name string) error {
	text, err := d.render(name)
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
