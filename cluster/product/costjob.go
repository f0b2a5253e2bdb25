package product

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/cputime"
	"github.com/provider-finops/provider-finops/cluster/process"
)

const (
	containerName       = "loader"
	jobNameKey          = "batch.kubernetes.io/job-name"
	scheduledAnnotation = "metadata.annotations['batch.kubernetes.io/cronjob-scheduled-timestamp']"
	jobNameLabel        = "metadata.labels['" + jobNameKey + "']"
)

// cronJob is a partial CronJob.
type cronJob struct {
	Metadata struct{ Name string }
	Spec     struct {
		JobTemplate struct {
			Spec struct {
				Template struct{ Spec podSpec }
			}
		}
	}
}

type podSpec struct {
	ServiceAccountName string
	Containers         []container
}

type container struct {
	Name          string
	Command, Args []string
	Env           []variable
}

type variable struct {
	Name, Value string
	ValueFrom   *struct {
		FieldRef     *struct{ FieldPath string }
		SecretKeyRef *secretKey
	}
}

type secretKey struct {
	Name, Key string
	Optional  bool
}

// Usage is the resource usage of one collector run.
type Usage struct {
	Wall, CPU   time.Duration
	MemoryBytes int64 // Peak resident set size.
}

// RunCostJob runs the container of the CostJob's CronJob as a local process, as if
// scheduled at hour. Output goes to a log file, whose tail is included in errors.
func (p *Product) RunCostJob(ctx context.Context, namespace, name string, hour time.Time) (Usage, error) {
	var job cronJob
	if err := p.Kubectl.Get(ctx, &job, "cronjob", name+"-cronjob", "--namespace="+namespace); err != nil {
		return Usage{}, fmt.Errorf("cannot read the CronJob of CostJob %q: %w", name, err)
	}
	template := job.Spec.JobTemplate.Spec.Template.Spec
	loader, err := template.loader()
	if err != nil {
		return Usage{}, fmt.Errorf("cannot run CronJob %q: %w", job.Metadata.Name, err)
	}
	env, err := p.environment(ctx, namespace, template.ServiceAccountName, loader.Env, job.fields(hour))
	if err != nil {
		return Usage{}, fmt.Errorf("cannot prepare a run of CostJob %q: %w", name, err)
	}
	log := filepath.Join(p.Logs, fmt.Sprintf("%s-%s.log", name, hour.UTC().Format("2006-01-02T15")))
	return p.run(ctx, log, p.withClockOffset(loader.Args), env)
}

// loader returns the container that runs the collector.
func (s podSpec) loader() (container, error) {
	for _, c := range s.Containers {
		if c.Name == containerName {
			return c, nil
		}
	}
	return container{}, fmt.Errorf("container %q not found", containerName)
}

// fields returns the downward API values of a pod scheduled at hour. Real pods
// lack the scheduled-timestamp annotation, which is only on the Job, and fall back
// to the Job's name. Both are set here.
func (j cronJob) fields(hour time.Time) map[string]string {
	return map[string]string{
		scheduledAnnotation: hour.UTC().Format(time.RFC3339),
		jobNameLabel:        fmt.Sprintf("%s-%d", j.Metadata.Name, hour.Unix()/60),
	}
}

// environment resolves a container's env like a kubelet, using fields for the downward API.
func (p *Product) environment(ctx context.Context, namespace, account string, variables []variable, fields map[string]string) ([]string, error) {
	kubeconfig, err := p.Credentials(ctx, namespace, account)
	if err != nil {
		return nil, err
	}
	env := append(cleanEnvironment(), "KUBECONFIG="+kubeconfig)
	for _, v := range variables {
		value := v.Value
		switch {
		case v.ValueFrom == nil:
		case v.ValueFrom.SecretKeyRef != nil:
			if value, err = p.secret(ctx, namespace, *v.ValueFrom.SecretKeyRef); err != nil {
				return nil, err
			}
		default:
			var known bool
			if v.ValueFrom.FieldRef != nil {
				value, known = fields[v.ValueFrom.FieldRef.FieldPath]
			}
			if !known {
				return nil, fmt.Errorf("variable %s has an unsupported valueFrom source", v.Name)
			}
		}
		env = append(env, v.Name+"="+value)
	}
	return env, nil
}

func (p *Product) secret(ctx context.Context, namespace string, ref secretKey) (string, error) {
	var secret struct{ Data map[string]string }
	if err := p.Kubectl.Get(ctx, &secret, "secret", ref.Name, "--namespace="+namespace); err != nil {
		if ref.Optional && strings.Contains(err.Error(), "(NotFound)") {
			return "", nil
		}
		return "", err
	}
	value, err := base64.StdEncoding.DecodeString(secret.Data[ref.Key])
	if err != nil || len(value) == 0 && !ref.Optional {
		return "", errors.Join(fmt.Errorf("secret %q has no value for key %q", ref.Name, ref.Key), err)
	}
	return string(value), nil
}

// run runs the provider binary to completion and appends its output to log.
func (p *Product) run(ctx context.Context, log string, args, env []string) (Usage, error) {
	out, err := os.OpenFile(log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return Usage{}, fmt.Errorf("cannot open the log of a run: %w", err)
	}
	defer func() { _ = out.Close() }()
	cmd := process.Command(ctx, p.Binary, args...)
	cmd.Env = env
	cmd.Stdout = out
	cmd.Stderr = out
	began := time.Now()
	if err := cmd.Run(); err != nil {
		return Usage{}, fmt.Errorf("provider-finops %s failed: %w; its log %s ends with:\n%s", strings.Join(args, " "), err, log, process.Tail(log, 15))
	}
	usage := Usage{Wall: time.Since(began), CPU: cputime.Of(cmd)}
	if r, ok := cmd.ProcessState.SysUsage().(*syscall.Rusage); ok {
		usage.MemoryBytes = r.Maxrss << 10
	}
	return usage, nil
}
