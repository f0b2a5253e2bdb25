package deployed

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// An object is an unstructured Kubernetes object, or a part of one.
type object = map[string]any

// writeOverlay writes a kustomize overlay of cluster/install and returns its directory.
func (p *Product) writeOverlay() (string, error) {
	dir := filepath.Join(p.Dir, "install")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", fmt.Errorf("cannot create a directory for a kustomization: %w", err)
	}
	base, err := filepath.Rel(dir, filepath.Join(p.Root, "cluster", "install"))
	if err != nil {
		return "", fmt.Errorf("cannot resolve the path of the manifests: %w", err)
	}
	return dir, writeJSON(filepath.Join(dir, "kustomization.yaml"), p.kustomization(base))
}

// kustomization overlays base with the test image and the controller's settings.
func (p *Product) kustomization(base string) object {
	repository, tag, _ := strings.Cut(p.Image, ":")
	target := object{"kind": "Deployment", "name": "finops-operator-controller-manager"}
	patches := []object{{"target": target, "patch": encodePatch(p.deploymentPatch())}}
	if operations := p.argumentsPatch(); len(operations) > 0 {
		patches = append(patches, object{"target": target, "patch": encodePatch(operations)})
	}
	k := object{
		"apiVersion": "kustomize.config.k8s.io/v1beta1", "kind": "Kustomization",
		"resources": []string{base},
		"images":    []object{{"name": "ghcr.io/provider-finops/provider-finops", "newName": repository, "newTag": tag}},
		"patches":   patches,
	}
	if !p.settings.sets("OPERATOR_IMAGE") { // Collectors default to the controller's image.
		container := "spec.template.spec.containers.[name=manager]"
		k["replacements"] = []object{{
			"source":  object{"kind": target["kind"], "name": target["name"], "fieldPath": container + ".image"},
			"targets": []object{{"select": target, "fieldPaths": []string{container + ".env.[name=OPERATOR_IMAGE].value"}}},
		}}
	}
	return k
}

// encodePatch encodes an inline kustomize patch.
func encodePatch(patch any) string {
	encoded, err := json.Marshal(patch)
	if err != nil {
		panic(err) // Strings and maps always encode.
	}
	return string(encoded)
}

// deploymentPatch adds environment variables. Tests change the simulated time with
// a rollout, so it sets the Recreate strategy: controllers with different clocks
// must never overlap. A short probe period ends each rollout sooner.
func (p *Product) deploymentPatch() object {
	variables := p.environment().entries()
	for _, v := range variables {
		v["valueFrom"] = nil // Overrides a reference in the base.
	}
	return object{
		"apiVersion": "apps/v1", "kind": "Deployment", "metadata": object{"name": "finops-operator-controller-manager"},
		"spec": object{
			"strategy": object{"type": "Recreate", "rollingUpdate": nil},
			"template": object{"spec": object{"containers": []object{{
				"name": "manager", "env": variables, "readinessProbe": object{"periodSeconds": 1},
			}}}},
		},
	}
}

// entries returns the variables as container env entries.
func (s settings) entries() []object {
	entries := make([]object, 0, len(s.variables))
	for _, v := range s.variables {
		name, value, _ := strings.Cut(v, "=")
		entries = append(entries, object{"name": name, "value": value})
	}
	return entries
}

// argumentsPatch returns JSON patch operations that append the flags.
func (p *Product) argumentsPatch() []object {
	arguments := p.arguments()
	operations := make([]object, 0, len(arguments))
	for _, argument := range arguments {
		operations = append(operations, object{"op": "add", "path": "/spec/template/spec/containers/0/args/-", "value": argument})
	}
	return operations
}
