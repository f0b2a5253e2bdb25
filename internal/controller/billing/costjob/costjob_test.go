package costjob

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// update regenerates the golden files. Review the diff afterwards.
var update = flag.Bool("update", false, "rewrite testdata")

func TestMain(m *testing.M) {
	// MutatingAdmissionPolicy is beta and off by default before Kubernetes 1.36.
	os.Exit(apitest.MainWithFlags(m, map[string]string{
		"feature-gates":  "MutatingAdmissionPolicy=true",
		"runtime-config": "admissionregistration.k8s.io/v1beta1=true",
	}))
}

func settings() Settings {
	return Settings{
		Image:            "registry.example.org/provider-finops:v1",
		ImagePullSecrets: `[{"name":"pull"}]`,
		PostgresDSN:      "postgres://finops:secret@db/finops",
		OpenCostURL:      "http://me:hunter2@opencost.opencost:9003/",
		ClusterID:        "blue",
	}
}

// A testEnv has a manager without controllers. Tests call Reconcile directly, so
// that each write can be attributed to a reconcile.
type testEnv struct {
	c             client.WithWatch
	ns            string
	newReconciler func(Settings) reconcile.Reconciler
	writes        *apitest.Writes
}

func newTestEnv(t *testing.T) *testEnv {
	t.Helper()
	mgr, writes := apitest.Manager(t)
	apitest.Run(t, mgr)
	c := apitest.Client(t)

	return &testEnv{c: c, ns: apitest.Namespace(t, c), writes: writes, newReconciler: func(s Settings) reconcile.Reconciler {
		return newReconciler(mgr, reconciler.Options{
			Logger: logging.NewNopLogger(), Clock: clock.RealClock{}, Poll: time.Minute, MaxConcurrentReconciles: 1, Limiter: ratelimiter.NewGlobal(1000),
		}, s)
	}}
}

func (env *testEnv) create(t *testing.T, j *v1alpha1.CostJob) *v1alpha1.CostJob {
	t.Helper()
	j.Namespace = env.ns
	if j.Name == "" {
		j.Name = "hourly"
	}
	if err := env.c.Create(t.Context(), j); err != nil {
		t.Fatalf("cannot create the CostJob: %v", err)
	}

	return j
}

func (env *testEnv) cronJob(ctx context.Context, t *testing.T, j *v1alpha1.CostJob) *batchv1.CronJob {
	t.Helper()
	c := &batchv1.CronJob{}
	if err := env.c.Get(ctx, client.ObjectKey{Namespace: j.Namespace, Name: j.Name + "-cronjob"}, c); err != nil {
		t.Fatalf("cannot read the CronJob: %v", err)
	}

	return c
}

// synced returns a check of the Synced condition at the current generation.
func (env *testEnv) synced(j *v1alpha1.CostJob, want metav1.ConditionStatus, message string) func(ctx context.Context) error {
	return func(ctx context.Context) error {
		if err := env.c.Get(ctx, client.ObjectKeyFromObject(j), j); err != nil {
			return err
		}
		c := meta.FindStatusCondition(j.Status.Conditions, v1alpha1.TypeSynced)
		if c == nil || c.Status != want || c.ObservedGeneration != j.Generation || !strings.HasSuffix(c.Message, message) {
			return fmt.Errorf("want Synced=%s %q, got %+v", want, message, c)
		}
		return nil
	}
}

// waitForEvent waits for a Warning event on the CostJob.
func (env *testEnv) waitForEvent(t *testing.T, j *v1alpha1.CostJob, reason string) {
	t.Helper()
	apitest.Eventually(t, "event "+reason, func(ctx context.Context) error {
		events := &corev1.EventList{}
		if err := env.c.List(ctx, events, client.InNamespace(env.ns)); err != nil {
			return err
		}
		for _, e := range events.Items {
			if e.InvolvedObject.Name == j.Name && e.Reason == reason && e.Type == corev1.EventTypeWarning {
				return nil
			}
		}
		return fmt.Errorf("no such event among %d", len(events.Items))
	})
}

// TestCronJob compares the stored CronJob with a golden file, and checks that a
// restarted controller does not write it again.
func TestCronJob(t *testing.T) {
	cases := map[string]struct {
		reason   string
		job      *v1alpha1.CostJob
		settings func(*Settings)
	}{
		"allocation": {
			reason: "An empty spec uses the defaults.",
			job:    &v1alpha1.CostJob{},
		},
		"charges": {
			reason: "All CostJob and controller settings are applied.",
			job: &v1alpha1.CostJob{
				ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{v1alpha1.AnnotationServiceAccount: "runner"}},
				Spec: v1alpha1.CostJobSpec{
					Type:                v1alpha1.CostJobTypeSubscriptionChargeCollection,
					Interval:            metav1.Duration{Duration: time.Hour},
					DatabaseInitTimeout: &metav1.Duration{Duration: 90 * time.Second},
					Resources:           &corev1.ResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("128Mi")}},
				},
			},
			settings: func(s *Settings) {
				s.DatabaseSchema, s.ImagePullSecrets, s.ClusterIdentity = "finops", "", "00000000-0000-4000-8000-00000000c1u5"
				s.Variables = map[string]string{
					"HOURS_LOOKBACK": "8", "MAX_BACKFILL_HOURS": "240", "SETTLE_DELAY": "10m", "EMPTY_CONFIRM_AFTER": "6h",
					"PRICEBOOK_RESOLUTION": "active", "MAX_CHARGE_MICROS": "1000000000", "VANISHED_GRACE_PERIOD": "36h", "ALLOCATION_RETENTION_DAYS": "400",
					"CHARGE_RETENTION_DAYS": "3650", LegacyReferences: "true", "PATH": "not inherited",
				}
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			env := newTestEnv(t)
			s := settings()
			if tc.settings != nil {
				tc.settings(&s)
			}
			j := env.create(t, tc.job)
			apitest.Converge(t, env.newReconciler(s), j, env.writes, env.synced(j, metav1.ConditionTrue, ""))

			got := env.cronJob(t.Context(), t, j)
			if !metav1.IsControlledBy(got, j) {
				t.Errorf("the CostJob does not own its CronJob: %v", got.OwnerReferences)
			}
			if *update {
				if err := os.WriteFile(filepath.Join("testdata", name+".yaml"), []byte(normalizedYAML(t, got, env.ns)), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			if diff := cmp.Diff(golden(t, name), normalizedYAML(t, got, env.ns)); diff != "" {
				t.Errorf("\n%s\nCronJob: -want, +got:\n%s", tc.reason, diff)
			}
			apitest.AssertNoWrites(t, env.newReconciler(s), j, env.writes)
		})
	}
}

// normalizedYAML encodes a CronJob without the metadata that varies between runs.
func normalizedYAML(t *testing.T, c *batchv1.CronJob, ns string) string {
	t.Helper()
	c = c.DeepCopy()
	c.ObjectMeta = metav1.ObjectMeta{Name: c.Name, Namespace: c.Namespace, Labels: c.Labels}
	out, err := yaml.Marshal(c)
	if err != nil {
		t.Fatal(err)
	}

	return strings.ReplaceAll(string(out), ns, "NAMESPACE")
}

func golden(t *testing.T, name string) string {
	t.Helper()
	want, err := os.ReadFile(filepath.Join("testdata", name+".yaml"))
	if err != nil {
		t.Fatal(err)
	}

	return string(want)
}

func TestRevertsManualEdits(t *testing.T) {
	cases := map[string]struct {
		reason string
		edit   func(*batchv1.CronJob)
	}{
		"Schedule":   {"A field from the desired spec.", func(c *batchv1.CronJob) { c.Spec.Schedule = "1 2 3 * *" }},
		"Suspend":    {"A field that the API server defaults.", func(c *batchv1.CronJob) { c.Spec.Suspend = new(true) }},
		"Annotation": {"The applied annotation.", func(c *batchv1.CronJob) { c.Annotations = nil }},
		"Label":      {"A desired label.", func(c *batchv1.CronJob) { delete(c.Labels, v1alpha1.LabelCostJob) }},
		"Variable":   {"An addition to a list.", func(c *batchv1.CronJob) { addVariable(&c.Spec.JobTemplate.Spec.Template.Spec) }},
		"NodeName":   {"A field that is normally unset.", func(c *batchv1.CronJob) { c.Spec.JobTemplate.Spec.Template.Spec.NodeName = "n" }},
		"TimeZone":   {"A desired field is removed.", func(c *batchv1.CronJob) { c.Spec.TimeZone = nil }},
	}
	env := newTestEnv(t)
	r := env.newReconciler(settings())
	j := env.create(t, &v1alpha1.CostJob{})
	apitest.Converge(t, r, j, env.writes, env.synced(j, metav1.ConditionTrue, ""))
	before := env.cronJob(t.Context(), t, j)

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := env.cronJob(t.Context(), t, j)
			tc.edit(c)
			if err := env.c.Update(t.Context(), c); err != nil {
				t.Fatal(err)
			}
			apitest.Converge(t, r, j, env.writes, func(ctx context.Context) error {
				if diff := cmp.Diff(normalizedYAML(t, before, env.ns), normalizedYAML(t, env.cronJob(ctx, t, j), env.ns)); diff != "" {
					return fmt.Errorf("\n%s\nCronJob: -want, +got:\n%s", tc.reason, diff)
				}
				return nil
			})
			apitest.AssertNoWrites(t, r, j, env.writes)
		})
	}
}

func addVariable(p *corev1.PodSpec) {
	p.Containers[0].Env = append(p.Containers[0].Env, corev1.EnvVar{Name: "MINE", Value: "1"})
}

// TestIgnoresForeignMetadata checks that extra labels and annotations, and status
// updates by Kubernetes, cause no write.
func TestIgnoresForeignMetadata(t *testing.T) {
	env := newTestEnv(t)
	r := env.newReconciler(settings())
	j := env.create(t, &v1alpha1.CostJob{})
	apitest.Converge(t, r, j, env.writes, env.synced(j, metav1.ConditionTrue, ""))

	c := env.cronJob(t.Context(), t, j)
	c.Labels["example.org/tracked"] = ""
	c.Annotations["example.org/tracked"] = ""
	if err := env.c.Update(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	c.Status.LastScheduleTime = new(metav1.Now())
	if err := env.c.Status().Update(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	apitest.AssertNoWrites(t, r, j, env.writes)
}

// TestInterval checks that an unsupported interval falls back to the daily
// schedule until it is corrected.
func TestInterval(t *testing.T) {
	env := newTestEnv(t)
	r := env.newReconciler(settings())
	j := env.create(t, &v1alpha1.CostJob{Spec: v1alpha1.CostJobSpec{Interval: metav1.Duration{Duration: 2 * time.Hour}}})
	apitest.Converge(t, r, j, env.writes, env.synced(j, metav1.ConditionTrue, ""))
	if got := env.cronJob(t.Context(), t, j).Spec.Schedule; got != "0 0 * * *" {
		t.Errorf("want the daily schedule, got %q", got)
	}
	if got := j.Annotations["finops.stakater.com/effective-schedule"]; got != "0 0 * * *" {
		t.Errorf("effective-schedule = %q, want the daily schedule", got)
	}
	env.waitForEvent(t, j, "IntervalNotRecognised")

	j.Spec.Interval.Duration = 60 * time.Minute
	if err := env.c.Update(t.Context(), j); err != nil {
		t.Fatal(err)
	}
	apitest.Converge(t, r, j, env.writes, env.synced(j, metav1.ConditionTrue, ""))
	if got := env.cronJob(t.Context(), t, j).Spec.Schedule; got != "0 * * * *" {
		t.Errorf("want the hourly schedule, got %q", got)
	}
	if got, ok := j.Annotations["finops.stakater.com/effective-schedule"]; ok {
		t.Errorf("effective-schedule = %q, want no annotation", got)
	}
}

// TestInvalidConfiguration expects a condition, an event and no CronJob.
func TestInvalidConfiguration(t *testing.T) {
	cases := map[string]struct {
		reason   string
		name     string
		settings func(*Settings)
		message  string
		event    string
	}{
		"NameTooLong": {
			reason: "The name is limited to 44 characters.", name: strings.Repeat("n", 45),
			message: `cannot create a CronJob: a CronJob name has at most 52 characters, and "` + strings.Repeat("n", 45) + `-cronjob" has 53`,
			event:   "NameTooLong",
		},
		"ImageMissing": {
			reason: "A CronJob without an image is unusable.", name: "no-image",
			settings: func(s *Settings) { s.Image = "" },
			message:  "cannot create a CronJob: the collector image is not configured: set OPERATOR_IMAGE",
			event:    "OperatorImageMissing",
		},
		"PullSecretsMalformed": {
			reason: "Malformed JSON fails the reconcile.", name: "pull",
			settings: func(s *Settings) { s.ImagePullSecrets = "pull" },
			message:  "cannot read IMAGE_PULL_SECRETS as a JSON array of object references: invalid character 'p' looking for beginning of value",
			event:    "CannotObserveExternalResource",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			env := newTestEnv(t)
			s := settings()
			if tc.settings != nil {
				tc.settings(&s)
			}
			j := env.create(t, &v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Name: tc.name}})
			apitest.Converge(t, env.newReconciler(s), j, env.writes, env.synced(j, metav1.ConditionFalse, tc.message))
			env.waitForEvent(t, j, tc.event)

			list := &batchv1.CronJobList{}
			if err := env.c.List(t.Context(), list, client.InNamespace(env.ns)); err != nil {
				t.Fatal(err)
			}
			if len(list.Items) > 0 {
				t.Errorf("\n%s\nunexpected CronJob %s", tc.reason, list.Items[0].Name)
			}
		})
	}
}

// TestLongestName checks that a 44-character name yields a valid CronJob name and
// labels.
func TestLongestName(t *testing.T) {
	env := newTestEnv(t)
	j := env.create(t, &v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Name: strings.Repeat("n", 44)}})
	apitest.Converge(t, env.newReconciler(settings()), j, env.writes, env.synced(j, metav1.ConditionTrue, ""))
	env.cronJob(t.Context(), t, j)
}

// TestNameConflict checks that a foreign CronJob of the same name is not
// modified.
func TestNameConflict(t *testing.T) {
	env := newTestEnv(t)
	foreign := &batchv1.CronJob{}
	if err := yaml.Unmarshal([]byte(golden(t, "allocation")), foreign); err != nil {
		t.Fatal(err)
	}
	foreign.ObjectMeta = metav1.ObjectMeta{Namespace: env.ns, Name: "hourly-cronjob"}
	foreign.Spec.Schedule = "7 7 7 7 *"
	if err := env.c.Create(t.Context(), foreign); err != nil {
		t.Fatal(err)
	}

	j := env.create(t, &v1alpha1.CostJob{})
	apitest.Converge(t, env.newReconciler(settings()), j, env.writes, env.synced(j, metav1.ConditionFalse, `CronJob "hourly-cronjob" is not owned by this CostJob`))
	env.waitForEvent(t, j, "NameConflict")
	if got := env.cronJob(t.Context(), t, j); got.ResourceVersion != foreign.ResourceVersion {
		t.Errorf("the foreign CronJob was modified: %v", got.ManagedFields)
	}
}

// TestSecret checks that the Secret follows the controller's settings until a
// user detaches it.
func TestSecret(t *testing.T) {
	env := newTestEnv(t)
	j := env.create(t, &v1alpha1.CostJob{})
	secret := func() *corev1.Secret {
		s := &corev1.Secret{}
		if err := env.c.Get(t.Context(), client.ObjectKey{Namespace: env.ns, Name: "hourly-costjob-secret"}, s); err != nil {
			t.Fatal(err)
		}
		return s
	}

	apitest.Converge(t, env.newReconciler(settings()), j, env.writes, env.synced(j, metav1.ConditionTrue, ""))
	if !metav1.IsControlledBy(secret(), j) {
		t.Error("the CostJob does not own its Secret")
	}
	want := map[string][]byte{"POSTGRES_CONNECTION_STRING": []byte("postgres://finops:secret@db/finops")}
	if diff := cmp.Diff(want, secret().Data); diff != "" {
		t.Errorf("data: -want, +got:\n%s", diff)
	}

	moved := settings()
	moved.PostgresDSN = "postgres://elsewhere"
	apitest.Converge(t, env.newReconciler(moved), j, env.writes, env.synced(j, metav1.ConditionTrue, ""))
	if got := string(secret().Data["POSTGRES_CONNECTION_STRING"]); got != "postgres://elsewhere" {
		t.Errorf("want the Secret to follow the controller, got %q", got)
	}

	foreign := secret()
	foreign.OwnerReferences = nil
	foreign.Data = map[string][]byte{"POSTGRES_CONNECTION_STRING": []byte("postgres://restricted")}
	if err := env.c.Update(t.Context(), foreign); err != nil {
		t.Fatal(err)
	}
	apitest.AssertNoWrites(t, env.newReconciler(settings()), j, env.writes)
	if got := string(secret().Data["POSTGRES_CONNECTION_STRING"]); got != "postgres://restricted" {
		t.Errorf("the detached Secret was overwritten with %q", got)
	}
}

// TestPreservesExecutionStatus checks that the controller keeps the status fields
// that the collector pods write.
func TestPreservesExecutionStatus(t *testing.T) {
	env := newTestEnv(t)
	r := env.newReconciler(settings())
	j := env.create(t, &v1alpha1.CostJob{})
	apitest.Converge(t, r, j, env.writes, env.synced(j, metav1.ConditionTrue, ""))

	at := metav1.Date(2026, 4, 1, 9, 0, 0, 0, time.UTC)
	j.Status.LastExecutionTime, j.Status.LastExecutionStatus = &at, v1alpha1.ExecutionStatusFailed
	j.Status.ExecutionHistory = []v1alpha1.ExecutionRecord{{ExecutionTime: at, Status: v1alpha1.ExecutionStatusFailed, Error: "no"}}
	if err := env.c.Status().Update(t.Context(), j); err != nil {
		t.Fatal(err)
	}
	want := j.Status.DeepCopy()
	j.Spec.Interval.Duration = time.Hour
	if err := env.c.Update(t.Context(), j); err != nil {
		t.Fatal(err)
	}
	apitest.Converge(t, r, j, env.writes, env.synced(j, metav1.ConditionTrue, ""))

	got := j.Status.DeepCopy()
	got.Conditions, want.Conditions = nil, nil
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("status of the runs: -want, +got:\n%s", diff)
	}
}

// TestPaused checks that a paused CostJob gets no CronJob.
func TestPaused(t *testing.T) {
	env := newTestEnv(t)
	j := env.create(t, &v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{"crossplane.io/paused": "true"}}})
	apitest.Eventually(t, "the pause", func(ctx context.Context) error {
		if _, err := env.newReconciler(settings()).Reconcile(ctx, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(j)}); err != nil {
			return err
		}
		return env.synced(j, metav1.ConditionFalse, "")(ctx)
	})
	if c := meta.FindStatusCondition(j.Status.Conditions, "Synced"); c.Reason != "ReconcilePaused" {
		t.Errorf("want ReconcilePaused, got %s", c.Reason)
	}
	err := env.c.Get(t.Context(), client.ObjectKey{Namespace: env.ns, Name: "hourly-cronjob"}, &batchv1.CronJob{})
	if !kerrors.IsNotFound(err) {
		t.Errorf("want no CronJob, got %v", err)
	}
}

// TestController runs the controller with its watches. It must recreate a deleted
// CronJob, and deleting the CostJob must garbage collect the owned objects.
func TestController(t *testing.T) {
	apitest.ControllerManager(t, apitest.GarbageCollector)
	mgr, _ := apitest.Manager(t)
	o := reconciler.Options{Logger: logging.NewNopLogger(), Clock: clock.RealClock{}, Poll: time.Hour, MaxConcurrentReconciles: 2, Limiter: ratelimiter.NewGlobal(1000)}
	if err := Setup(mgr, o, settings()); err != nil {
		t.Fatal(err)
	}
	apitest.Run(t, mgr)
	env := &testEnv{c: apitest.Client(t)}
	env.ns = apitest.Namespace(t, env.c)
	j := env.create(t, &v1alpha1.CostJob{})
	cron := &batchv1.CronJob{ObjectMeta: metav1.ObjectMeta{Namespace: env.ns, Name: "hourly-cronjob"}}
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: env.ns, Name: "hourly-costjob-secret"}}

	exists := func(ctx context.Context) error { return env.c.Get(ctx, client.ObjectKeyFromObject(cron), cron) }
	apitest.Eventually(t, "the CronJob", exists)
	if err := env.c.Delete(t.Context(), cron); err != nil {
		t.Fatal(err)
	}
	apitest.Eventually(t, "the recreated CronJob", exists)

	if err := env.c.Delete(t.Context(), j); err != nil {
		t.Fatal(err)
	}
	apitest.Eventually(t, "garbage collection of the owned objects", func(ctx context.Context) error {
		if err := exists(ctx); !kerrors.IsNotFound(err) {
			return fmt.Errorf("CronJob: %w", errNotDeleted(err))
		}
		if err := env.c.Get(ctx, client.ObjectKeyFromObject(secret), secret); !kerrors.IsNotFound(err) {
			return fmt.Errorf("Secret: %w", errNotDeleted(err))
		}
		return nil
	})
}

func errNotDeleted(err error) error {
	if err == nil {
		return fmt.Errorf("still there")
	}

	return err
}
