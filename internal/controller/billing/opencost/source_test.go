package opencost

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/yaml"
)

// TestDataSource sets OpenCost's COLLECTOR_DATA_SOURCE_ENABLED in every way that a
// container spec allows.
func TestDataSource(t *testing.T) {
	const env = `env: [{name: COLLECTOR_DATA_SOURCE_ENABLED, `
	// An empty data source stands for an error.
	cases := map[string]struct{ container, want string }{
		"Unset":             {`{}`, "prometheus"},
		"True":              {env + `value: "true"}]`, "collector"},
		"False":             {env + `value: "false"}]`, "prometheus"},
		"ConfigMapKey":      {env + `valueFrom: {configMapKeyRef: {name: env, key: ENABLED}}}]`, "collector"},
		"SecretKey":         {env + `valueFrom: {secretKeyRef: {name: env, key: ENABLED}}}]`, ""},
		"Expansion":         {env + `value: "$(OTHER)"}]`, ""},
		"EnvFrom":           {`envFrom: [{configMapRef: {name: env}, prefix: COLLECTOR_DATA_SOURCE_}]`, "collector"},
		"EnvOverEnvFrom":    {env + "value: \"false\"}]\nenvFrom: [{configMapRef: {name: env}, prefix: COLLECTOR_DATA_SOURCE_}]", "prometheus"},
		"EnvFromSecret":     {`envFrom: [{secretRef: {name: env}}]`, ""},
		"UnrelatedPrefix":   {`envFrom: [{secretRef: {name: env}, prefix: AWS_}]`, "prometheus"},
		"OverriddenSecret":  {`envFrom: [{secretRef: {name: env}}, {configMapRef: {name: env}, prefix: COLLECTOR_DATA_SOURCE_}]`, "collector"},
		"OptionalConfigMap": {`envFrom: [{configMapRef: {name: absent, optional: true}}]`, "prometheus"},
		"MissingConfigMap":  {`envFrom: [{configMapRef: {name: absent}}]`, ""},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "opencost"}}
			d.Spec.Template.Spec.Containers = []corev1.Container{{Name: "ui"}, {}}
			if err := yaml.UnmarshalStrict([]byte(tc.container), &d.Spec.Template.Spec.Containers[1]); err != nil {
				t.Fatal(err)
			}
			m := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "env"}, Data: map[string]string{"ENABLED": "true"}}

			got, err := Installation{Namespace: "ns", Deployment: "opencost"}.DataSource(t.Context(), fake.NewClientBuilder().WithObjects(d, m).Build())
			if string(got) != tc.want || (err != nil) != (tc.want == "") {
				t.Errorf("DataSource() = %q, %v; want %q", got, err, tc.want)
			}
		})
	}
}
