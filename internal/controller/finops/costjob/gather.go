package costjob

import (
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
	"github.com/provider-finops/provider-finops/internal/finops/schedule"
)

// maxCronJobName is what Kubernetes allows, so that the names of Jobs fit.
const maxCronJobName = 52

// annotationApplied on a CronJob says what was written last: the generation
// that came of it and a hash of what was sent. The API server fills in defaults
// and admission may change more, so what is stored cannot be compared with what
// was sent. But every change to a spec raises its generation: while both parts
// fit, nobody has touched it and nothing else is wanted.
const annotationApplied = "finops.stakater.com/applied"

// A plan is what the CostJob lacks.
type plan struct {
	wanted  *batchv1.CronJob
	hash    string
	cronJob *batchv1.CronJob // As it stands, nil if there is none.

	secrets []*corev1.Secret // To be written.

	// effective is the schedule to show on a CostJob whose interval is none of
	// the known ones, empty otherwise.
	effective string
}

// gather reads what stands and computes what is wanted.
func (e *external) gather(ctx context.Context, j *v1alpha1.CostJob) (plan, error) {
	if len(cronJobName(j)) > maxCronJobName {
		return plan{}, &configError{reasonNameTooLong, "a CronJob name has at most " + strconv.Itoa(maxCronJobName) + " characters, and " +
			strconv.Quote(cronJobName(j)) + " has " + strconv.Itoa(len(cronJobName(j)))}
	}
	if e.settings.Image == "" {
		return plan{}, &configError{reasonImageMissing, "the controller does not know the image of the pods: set OPERATOR_IMAGE"}
	}

	p := plan{}
	var err error
	if p.cronJob, err = e.readCronJob(ctx, j); err != nil {
		return plan{}, err
	}
	source, err := e.dataSource(ctx, j, p.cronJob)
	if err != nil {
		return plan{}, err
	}
	if p.wanted, err = e.settings.withVariable(dataSourceVariable, source).cronJob(j); err != nil {
		return plan{}, err
	}
	replaceStuckJob(p.wanted, p.cronJob, e.clock.Now().Add(-e.settings.ClockOffset)) // Kubernetes schedules by the real clock.
	if err := controllerutil.SetControllerReference(j, p.wanted, e.client.Scheme()); err != nil {
		return plan{}, errors.Wrap(err, "cannot make the CostJob own its CronJob")
	}
	if p.hash, err = hash(p.wanted); err != nil {
		return plan{}, err
	}
	if spec, ok := schedule.Of(j.Spec.Interval.Duration); !ok {
		p.effective = spec
	}

	if p.secrets, err = e.outdatedSecrets(ctx, j, p.owns(p.cronJob)); err != nil {
		return plan{}, err
	}

	return p, nil
}

// readCronJob reads from the server: one that misses our own last write would
// make us write again.
func (e *external) readCronJob(ctx context.Context, j *v1alpha1.CostJob) (*batchv1.CronJob, error) {
	c := &batchv1.CronJob{}
	key := client.ObjectKey{Namespace: j.Namespace, Name: cronJobName(j)}
	switch err := e.live.Get(ctx, key, c); {
	case kerrors.IsNotFound(err):
		return nil, nil //nolint:nilnil // No CronJob is an answer.
	case err != nil:
		return nil, errors.Wrapf(err, "cannot read CronJob %q", key.String())
	case !metav1.IsControlledBy(c, j) && !adoptable(c, j):
		return nil, &configError{reasonNameConflict, "CronJob " + strconv.Quote(c.Name) + " belongs to somebody else"}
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

// matches says that a CronJob stands as it was written, and that nothing else is
// wanted.
func (p plan) matches(c *batchv1.CronJob) bool {
	return p.owns(c) && c.Annotations[annotationApplied] == applied(c.Generation, p.hash) && hasLabels(c.Labels, p.wanted.Labels)
}

// upToDate says that nothing has to be written.
func (p plan) upToDate(j *v1alpha1.CostJob) bool {
	return p.matches(p.cronJob) && len(p.secrets) == 0 && j.Annotations[v1alpha1.AnnotationEffectiveSchedule] == p.effective
}

// hasLabels says whether an object has all the labels wanted. Others may be there
// too: they are dropped when there is something to write.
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

// hash tells what is wanted apart from anything else.
func hash(c *batchv1.CronJob) (string, error) {
	text, err := json.Marshal(map[string]any{"labels": c.Labels, "spec": c.Spec})
	if err != nil {
		return "", errors.Wrap(err, "cannot encode the CronJob")
	}
	sum := sha256.Sum256(text)

	return hex.EncodeToString(sum[:8]), nil
}
