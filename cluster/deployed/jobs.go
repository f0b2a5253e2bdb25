package deployed

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/product"
)

const (
	runTimeout            = 5 * time.Minute
	collectorContainer    = "loader"
	scheduledTimestampEnv = "SCHEDULED_TIMESTAMP"
)

// RunCostJob creates a Job as if the CostJob's CronJob were scheduled at hour, and
// waits for it. As with "kubectl create job --from", the CronJob owns the Job and
// counts it in its history. It does not measure CPU or memory: Usage is zero.
func (p *Product) RunCostJob(ctx context.Context, namespace, name string, hour time.Time) (product.Usage, error) {
	ctx, cancel := context.WithTimeout(ctx, runTimeout)
	defer cancel()
	var cronJob object
	if err := p.Kubectl.Get(ctx, &cronJob, "cronjob", name+"-cronjob", "--namespace="+namespace); err != nil {
		return product.Usage{}, fmt.Errorf("cannot read the CronJob of CostJob %q: %w", name, err)
	}
	job, err := newJob(cronJob, name+"-run-", hour, p.clockOffset())
	if err != nil {
		return product.Usage{}, fmt.Errorf("cannot prepare a run of CostJob %q: %w", name, err)
	}
	file := filepath.Join(p.Dir, "job.json")
	if err := writeJSON(file, job); err != nil {
		return product.Usage{}, err
	}
	run, err := p.Kubectl.Run(ctx, "create", "-f", file, "--output=jsonpath={.metadata.name}")
	if err != nil {
		return product.Usage{}, err
	}
	if err := p.waitAndSaveLog(ctx, namespace, run, fmt.Sprintf("%s-%s.log", name, hour.UTC().Format("2006-01-02T15"))); err != nil {
		return product.Usage{}, fmt.Errorf("cannot run CostJob %q: %w", name, err)
	}
	return product.Usage{}, nil
}

// RunJob recreates a Job with the current clock offset and waits for it. Create
// the Job suspended, or it first runs by the wall clock. It does not measure CPU
// or memory: Usage is zero.
func (p *Product) RunJob(ctx context.Context, namespace, name string) (product.Usage, error) {
	ctx, cancel := context.WithTimeout(ctx, runTimeout)
	defer cancel()
	var found object
	if err := p.Kubectl.Get(ctx, &found, "job", name, "--namespace="+namespace); err != nil {
		return product.Usage{}, fmt.Errorf("cannot read Job %q: %w", name, err)
	}
	job, err := recreateJob(found, p.clockOffset())
	if err != nil {
		return product.Usage{}, fmt.Errorf("cannot prepare Job %q: %w", name, err)
	}
	file := filepath.Join(p.Dir, "job.json")
	if err := writeJSON(file, job); err != nil {
		return product.Usage{}, err
	}
	for _, args := range [][]string{{"delete", "job", name, "--namespace=" + namespace}, {"create", "-f", file}} {
		if _, err := p.Kubectl.Run(ctx, args...); err != nil {
			return product.Usage{}, err
		}
	}
	return product.Usage{}, p.waitAndSaveLog(ctx, namespace, name, name+".log")
}

// waitAndSaveLog waits for the Job and saves its log, even if the Job failed.
func (p *Product) waitAndSaveLog(ctx context.Context, namespace, job, log string) error {
	failed := p.wait(ctx, namespace, job)
	file, err := p.saveLog(ctx, namespace, job, log)
	if failed != nil {
		return fmt.Errorf("job %q failed: %w; its log %s ends with:\n%s", job, errors.Join(failed, err), file, process.Tail(file, 15))
	}
	return err
}

// NextHour advances to the next full hour and runs every CostJob, regardless of
// its interval. It returns the hour and the CostJobs that ran.
func (p *Product) NextHour(ctx context.Context) (time.Time, []string, error) {
	return product.NextHour(ctx, p, p.Kubectl)
}

// WaitForCronJobs waits until every CostJob has a CronJob.
func (p *Product) WaitForCronJobs(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, runTimeout)
	defer cancel()
	return process.WaitFor(ctx, "the CronJobs", func(ctx context.Context) error {
		var jobs, cronJobs struct{ Items []object }
		if err := p.Kubectl.Get(ctx, &jobs, "costjobs.finops.stakater.com", "--all-namespaces"); err != nil {
			return err
		}
		if err := p.Kubectl.Get(ctx, &cronJobs, "cronjobs", "--all-namespaces"); err != nil {
			return err
		}
		if len(cronJobs.Items) < len(jobs.Items) {
			return fmt.Errorf("found %d CronJobs for %d CostJobs", len(cronJobs.Items), len(jobs.Items))
		}
		return nil
	})
}

// newJob instantiates the CronJob's template with a generated name, a scheduled
// hour and a clock offset.
func newJob(cronJob object, prefix string, hour time.Time, offset time.Duration) (object, error) {
	template := nestedObject(cronJob, "spec", "jobTemplate")
	loader, err := loaderWithOffset(template, offset)
	if err != nil {
		return nil, err
	}
	env, _ := loader["env"].([]any)
	env = slices.DeleteFunc(env, func(v any) bool { return name(v) == scheduledTimestampEnv })
	loader["env"] = append(env, object{"name": scheduledTimestampEnv, "value": hour.UTC().Format(time.RFC3339)})

	owner := nestedObject(cronJob, "metadata")
	metadata := nestedObject(template, "metadata")
	metadata["generateName"] = prefix
	metadata["namespace"] = owner["namespace"]
	metadata["ownerReferences"] = []object{{
		"apiVersion": "batch/v1", "kind": "CronJob", "name": owner["name"], "uid": owner["uid"], "controller": true,
	}}
	nestedObject(metadata, "annotations")["cronjob.kubernetes.io/instantiate"] = "manual"
	job := object{"apiVersion": "batch/v1", "kind": "Job", "metadata": metadata, "spec": template["spec"]}
	nestedObject(job, "spec")["backoffLimit"] = 0 // Retries would hide failures.
	return job, nil
}

// recreateJob returns the Job without server-populated fields, unsuspended and
// with the clock offset.
func recreateJob(found object, offset time.Duration) (object, error) {
	if _, err := loaderWithOffset(found, offset); err != nil {
		return nil, err
	}
	spec := nestedObject(found, "spec")
	delete(spec, "selector")
	spec["suspend"] = false
	labels := nestedObject(spec, "template", "metadata", "labels")
	maps.DeleteFunc(labels, func(key string, _ any) bool { return slices.Contains(jobLabels, key) })
	metadata := object{}
	for _, key := range []string{"name", "namespace", "labels", "annotations", "ownerReferences"} {
		if value, ok := nestedObject(found, "metadata")[key]; ok {
			metadata[key] = value
		}
	}
	return object{"apiVersion": "batch/v1", "kind": "Job", "metadata": metadata, "spec": spec}, nil
}

// jobLabels are the pod labels that the API server adds to a Job.
var jobLabels = []string{"batch.kubernetes.io/controller-uid", "batch.kubernetes.io/job-name", "controller-uid", "job-name"}

// loaderWithOffset sets --clock-offset (simulated time minus real time) on the
// container "loader" of a Job or Job template, which runs the provider binary. It
// returns the container.
func loaderWithOffset(job object, offset time.Duration) (object, error) {
	_, loader := findByName(nestedObject(job, "spec", "template", "spec")["containers"], collectorContainer)
	if loader == nil {
		return nil, fmt.Errorf("container %q not found", collectorContainer)
	}
	// The offset written by the controller may be stale.
	args, _ := loader["args"].([]any)
	args = slices.DeleteFunc(args, func(a any) bool { text, _ := a.(string); return strings.HasPrefix(text, clockFlag) })
	if offset != 0 {
		args = append(args, clockFlag+offset.String())
	}
	loader["args"] = args
	return loader, nil
}

// name returns the name field of a list entry.
func name(entry any) string {
	o, _ := entry.(object)
	text, _ := o["name"].(string)
	return text
}

// findByName returns the index and the entry with that name, or a nil entry.
func findByName(list any, wanted string) (int, object) {
	entries, _ := list.([]any)
	i := slices.IndexFunc(entries, func(e any) bool { return name(e) == wanted })
	if i < 0 {
		return 0, nil
	}
	o, _ := entries[i].(object)
	return i, o
}

// nestedObject returns the object at the key path, creating it if needed.
func nestedObject(o object, keys ...string) object {
	for _, key := range keys {
		below, ok := o[key].(object)
		if !ok {
			below = object{}
			o[key] = below
		}
		o = below
	}
	return o
}

// wait returns nil once the Job is complete.
func (p *Product) wait(ctx context.Context, namespace, job string) error {
	var failure error
	err := process.WaitFor(ctx, "Job "+job, func(ctx context.Context) error {
		var state struct {
			Status struct {
				Conditions []struct{ Type, Status, Reason, Message string }
			}
		}
		if err := p.Kubectl.Get(ctx, &state, "job", job, "--namespace="+namespace); err != nil {
			return err
		}
		for _, c := range state.Status.Conditions {
			switch {
			case c.Status != "True":
			case c.Type == "Complete":
				return nil
			case c.Type == "Failed":
				failure = fmt.Errorf("%s: %s", c.Reason, c.Message)
				return nil
			}
		}
		return errors.New("still running")
	})
	return errors.Join(err, failure)
}

func (p *Product) saveLog(ctx context.Context, namespace, job, name string) (string, error) {
	file := filepath.Join(p.Dir, name)
	text, err := p.Kubectl.Run(ctx, "logs", "job/"+job, "--namespace="+namespace)
	if err != nil {
		return file, err
	}
	log, err := os.OpenFile(file, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return file, fmt.Errorf("cannot save the Job's log: %w", err)
	}
	_, err = log.WriteString(text)
	return file, errors.Join(err, log.Close())
}
