package opencost

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// MountProblem explains why OpenCost cannot load a key of a ConfigMap as its pricing
// file. It returns "" if OpenCost can, or if the pod spec does not tell. The error is
// that of reading the Deployment.
func (i Installation) MountProblem(ctx context.Context, live client.Reader, configMap, key string) (string, error) {
	name := client.ObjectKey{Namespace: i.Namespace, Name: i.Deployment}
	d := &appsv1.Deployment{}
	if err := live.Get(ctx, name, d); err != nil {
		return "", errors.Wrapf(err, "cannot read Deployment %q", name)
	}
	pod := d.Spec.Template.Spec
	for _, c := range pod.InitContainers {
		if len(mountedFiles(pod, c, configMap, key)) > 0 {
			return "", nil // An init container may copy the file to a writable volume.
		}
	}
	problem := fmt.Sprintf("Deployment %s does not mount %s of ConfigMap %s", name, key, configMap)
	for _, c := range pod.Containers {
		for _, file := range mountedFiles(pod, c, configMap, key) {
			if mayBeConfigPath(c, path.Dir(file)) {
				return "", nil
			}
			problem = fmt.Sprintf("Deployment %s mounts ConfigMap %s at %s, which is not its CONFIG_PATH", name, configMap, path.Dir(file))
		}
	}
	return problem, nil
}

// mountedFiles returns the paths at which a container sees a key of a ConfigMap.
func mountedFiles(pod corev1.PodSpec, c corev1.Container, configMap, key string) []string {
	byVolume := map[string][]string{}
	for _, v := range pod.Volumes {
		byVolume[v.Name] = volumeFiles(v, configMap, key)
	}
	var files []string
	for _, m := range c.VolumeMounts {
		for _, file := range byVolume[m.Name] {
			if m.SubPath == "" || strings.HasPrefix(file+"/", m.SubPath+"/") {
				files = append(files, path.Join(m.MountPath, strings.TrimPrefix(file, m.SubPath)))
			}
		}
	}
	return files
}

// volumeFiles returns the paths of a key of a ConfigMap within a volume.
func volumeFiles(v corev1.Volume, configMap, key string) []string {
	var files []string
	add := func(name string, items []corev1.KeyToPath) {
		if name != configMap {
			return
		}
		if len(items) == 0 {
			files = append(files, key)
		}
		for _, item := range items {
			if item.Key == key {
				files = append(files, item.Path)
			}
		}
	}
	if v.ConfigMap != nil {
		add(v.ConfigMap.Name, v.ConfigMap.Items)
	}
	if v.Projected != nil {
		for _, s := range v.Projected.Sources {
			if s.ConfigMap != nil {
				add(s.ConfigMap.Name, s.ConfigMap.Items)
			}
		}
	}
	return files
}

// mayBeConfigPath reports whether OpenCost may read its configuration from dir. A
// value that comes from a reference is assumed to be right.
func mayBeConfigPath(c corev1.Container, dir string) bool {
	for _, v := range slices.Backward(c.Env) {
		if v.Name == "CONFIG_PATH" {
			return v.ValueFrom != nil || strings.Contains(v.Value, "$(") || path.Clean(v.Value) == dir
		}
	}
	// The defaults of recent and of older OpenCost releases.
	return len(c.EnvFrom) > 0 || dir == "/var/configs" || dir == "/models"
}
