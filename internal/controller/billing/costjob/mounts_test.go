package costjob

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

func TestParseSecretMounts(t *testing.T) {
	// The values are part of the expected error, or empty for success.
	for text, want := range map[string]string{
		``: "",
		`[{"secretName":"db.ca","mountPath":"/etc/db"},{"secretName":"b","mountPath":"/etc/db2"}]`: "",
		"- secretName: a\r\n  mountPath: /tmp/a/":                                                  "",
		`db-ca`:                               "must be a list such as",
		`[{name: a, mountPath: /a}]`:          `unknown field "name"`,
		`[{secretName: ns/a, mountPath: /a}]`: "[0].secretName",
		`[{secretName: a}]`:                   "[0].mountPath must be an absolute path",
		`[{secretName: a, mountPath: /tmp/}]`: `overlaps the volume at "/tmp"`,
		`[{secretName: a, mountPath: /a}, {secretName: b, mountPath: /a/b}]`: `[1].mountPath "/a/b" overlaps`,
	} {
		if _, err := ParseSecretMounts(text); (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("ParseSecretMounts(%q) = %v, want %q", text, err, want)
		}
	}
}

func TestMountedSecretMustExist(t *testing.T) {
	env, s := newTestEnv(t), settings()
	s.SecretMounts = []SecretMount{{SecretName: "db.ca", MountPath: "/etc/db"}}
	j, r := env.create(t, &v1alpha1.CostJob{}), env.newReconciler(s)
	apitest.Converge(t, r, j, env.writes, env.synced(j, metav1.ConditionFalse, "create it or remove it from COLLECTOR_SECRET_MOUNTS"))
	env.waitForEvent(t, j, "MountedSecretMissing")

	if err := env.c.Create(t.Context(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: env.ns, Name: "db.ca"}}); err != nil {
		t.Fatal(err)
	}
	apitest.Converge(t, r, j, env.writes, env.synced(j, metav1.ConditionTrue, ""))
	pod := env.cronJob(t.Context(), t, j).Spec.JobTemplate.Spec.Template.Spec
	volume, mount := pod.Volumes[1], pod.Containers[0].VolumeMounts[1] // The first is /tmp.
	if volume.Secret.SecretName != "db.ca" || mount.Name != volume.Name || mount.MountPath != "/etc/db" || !mount.ReadOnly {
		t.Errorf("got volume %+v and mount %+v", volume, mount)
	}
	apitest.AssertNoWrites(t, r, j, env.writes)
}

// The OpenCost token and the password in its URL are both "hunter2".
func TestCredentialsStayInSecrets(t *testing.T) {
	env, s := newTestEnv(t), settings()
	s.OpenCostToken = "hunter2"
	j := env.create(t, &v1alpha1.CostJob{})
	apitest.Converge(t, env.newReconciler(s), j, env.writes, env.synced(j, metav1.ConditionTrue, ""))
	if text := normalizedYAML(t, env.cronJob(t.Context(), t, j), env.ns); strings.Contains(text, "hunter2") || !strings.Contains(text, "key: OPENCOST_BEARER_TOKEN") {
		t.Errorf("want a reference to the token and no credential in:\n%s", text)
	}
	if got := string(env.secret(t, "hourly-costjob-opencost").Data["OPENCOST_BEARER_TOKEN"]); got != "hunter2" {
		t.Errorf("token in the Secret = %q", got)
	}
}
