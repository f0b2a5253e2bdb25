package costjob

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"strconv"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/schedule"
)

// maxCronJobName is the Kubernetes limit, which leaves room for the Job suffix.
const maxCronJobName = 52

// annotationApplied records the generation and the hash of the last CronJob that
// the controller wrote. Defaulting and admission make the stored spec differ from
// the desired one, so the two cannot be compared. Instead, a different generation
// reveals a manual edit and a different hash a new desired state.
const annotationApplied = "finops.stakater.com/applied"

// A plan holds the desired and current state of a CostJob's objects.
type plan struct {
	wanted  *batchv1.CronJob
	hash    string
	cronJob *batchv1.CronJob // Current state; nil if not found.

	secrets []*corev1.Secret // Missing or outdated.

	// keptSecrets names the labelled Secrets that are not adopted because their data
	// differs. It is set only when the CronJob is created or adopted.
	keptSecrets []string

	// effective is the fallback schedule for an unsupported interval, else empty.
	effective string
}

// gather reads the current state and computes the desired state.
func (e *external) gather(ctx context.Context, j *v1alpha1.CostJob) (plan, error) {
	if len(cronJobName(j)) > maxCronJobName {
		return plan{}, &configError{reasonNameTooLong, "a CronJob name has at most " + strconv.Itoa(maxCronJobName) + " characters, and " +
			strconv.Quote(cronJobName(j)) + " has " + strconv.Itoa(len(cronJobName(j)))}
	}
	if err := cmp.Or(checkMonthClose(j), checkCloudCosts(j)); err != nil {
		return plan{}, err
	}
	if err := e.settings.checkSource(j); err != nil {
		return plan{}, err
	}
	settings, err := e.settings.withImage(ctx, e.live)
	if err != nil {
		return plan{}, err
	}
	if err := e.checkMountedSecrets(ctx, j.Namespace); err != nil {
		return plan{}, err
	}

	p := plan{}
	if p.cronJob, err = e.readCronJob(ctx, j); err != nil {
		return plan{}, err
	}
	source, err := e.dataSource(ctx, j, p.cronJob)
	if err != nil {
		return plan{}, err
	}
	if p.wanted, err = settings.withVariable(dataSourceVariable, source).cronJob(j); err != nil {
		return plan{}, err
	}
	replaceStuckJob(p.wanted, p.cronJob, e.clock.Now().Add(-e.settings.ClockOffset)) // Kubernetes schedules by the real clock.
	if err := controllerutil.SetControllerReference(j, p.wanted, e.client.Scheme()); err != nil {
		return plan{}, errors.Wrap(err, "cannot set the owner of the CronJob")
	}
	if p.hash, err = hash(p.wanted); err != nil {
		return plan{}, err
	}
	if spec, ok := schedule.Of(j.Spec.Interval.Duration); !ok {
		p.effective = spec
	}

	if err := e.planSecrets(ctx, j, &p); err != nil {
		return plan{}, err
	}

	return p, nil
}

// readCronJob returns the CronJob, or nil if it does not exist. It bypasses the
// cache, because a stale read would repeat the last write.
func (e *external) readCronJob(ctx context.Context, j *v1alpha1.CostJob) (*batchv1.CronJob, error) {
	c := &batchv1.CronJob{}
	key := client.ObjectKey{Namespace: j.Namespace, Name: cronJobName(j)}
	switch err := e.live.Get(ctx, key, c); {
	case kerrors.IsNotFound(err):
		return nil, nil //nolint:nilnil // A missing CronJob is not an error.
	case err != nil:
		return nil, errors.Wrapf(err, "cannot read CronJob %q", key.String())
	case !metav1.IsControlledBy(c, j) && !adoptable(c, j):
		return nil, &configError{reasonNameConflict, "CronJob " + strconv.Quote(c.Name) + " is not owned by this CostJob"}
	}

	return c, nil
}

// owns reports whether a CronJob exists and is controlled by the CostJob.
func (p plan) owns(c *batchv1.CronJob) bool {
	if c == nil {
		return false
	}
	owner := metav1.GetControllerOfNoCopy(c)

	return owner != nil && owner.UID == metav1.GetControllerOfNoCopy(p.wanted).UID
}

// matches reports whether c is unchanged since the last write and still has the
// desired state.
func (p plan) matches(c *batchv1.CronJob) bool {
	return p.owns(c) && c.Annotations[annotationApplied] == applied(c.Generation, p.hash) && hasLabels(c.Labels, p.wanted.Labels)
}

// upToDate reports whether the plan needs no writes.
func (p plan) upToDate(j *v1alpha1.CostJob) bool {
	return p.matches(p.cronJob) && len(p.secrets) == 0 && j.Annotations[v1alpha1.AnnotationEffectiveSchedule] == p.effective
}

// hasLabels reports whether labels includes wanted. Extra labels do not trigger
// an update, but the next update drops them.
func hasLabels(labels, wanted map[string]string) bool {
	for k, v := range wanted {
		if have, ok := labels[k]; !ok || have != v {
			return false
		}
	}

	return true
}

func applied(generation int64, hash string) string {
	return strconv.FormatInt(generation, 10) + "-" + hash
}

// hash returns a short digest of the CronJob's labels and spec.
func hash(c *batchv1.CronJob) (string, error) {
	text, err := json.Marshal(map[string]any{"labels": c.Labels, "spec": c.Spec})
	if err != nil {
		return "", errors.Wrap(err, "cannot encode the CronJob")
	}
	sum := sha256.Sum256(text)

	return hex.EncodeToString(sum[:8]), nil
}
