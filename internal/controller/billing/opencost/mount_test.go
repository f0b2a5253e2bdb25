package opencost

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/yaml"
)

// TestMountProblem checks which pod specs give OpenCost the key default.json of the
// ConfigMap "prices".
func TestMountProblem(t *testing.T) {
	const (
		volume     = `configMap: {name: prices}`
		mount      = `volumeMounts: [{name: v, mountPath: /prices}]`
		configured = `containers: [{name: ui}, {` + mount + `, env: [{name: CONFIG_PATH, value: /prices/}]}]`
	)
	cases := map[string]struct{ volume, containers, want string }{
		"Mounted":                   {volume, configured, ""},
		"Projected":                 {`projected: {sources: [{secret: {name: cloud}}, {` + volume + `}]}`, configured, ""},
		"RenamedKey":                {`configMap: {name: prices, items: [{key: default.json, path: aws.json}]}`, configured, ""},
		"SubPathInDefaultDirectory": {volume, `containers: [{volumeMounts: [{name: v, mountPath: /var/configs/default.json, subPath: default.json}]}]`, ""},
		"InitContainer":             {volume, `initContainers: [{` + mount + `}]`, ""},
		"PathFromReference":         {volume, `containers: [{` + mount + `, envFrom: [{secretRef: {name: env}}]}]`, ""},
		"OnlyNamedInVariable":       {`emptyDir: {}`, `containers: [{` + mount + `, env: [{name: PRICING_CONFIGMAP_NAME, value: prices}]}]`, "does not mount"},
		"UnusedVolume":              {volume, `containers: [{}]`, "does not mount"},
		"OtherConfigMap":            {`configMap: {name: other}`, configured, "does not mount"},
		"OtherKey":                  {`configMap: {name: prices, items: [{key: other, path: default.json}]}`, configured, "does not mount"},
		"OtherDirectory":            {volume, `containers: [{` + mount + `}]`, "at /prices, which is not its CONFIG_PATH"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "opencost"}}
			if err := yaml.UnmarshalStrict([]byte("volumes: [{name: v, "+tc.volume+"}]\n"+tc.containers), &d.Spec.Template.Spec); err != nil {
				t.Fatal(err)
			}
			live := fake.NewClientBuilder().WithObjects(d).Build()
			got, err := Installation{Namespace: "ns", Deployment: "opencost"}.MountProblem(t.Context(), live, "prices", "default.json")
			if err != nil || (got == "") != (tc.want == "") || !strings.Contains(got, tc.want) {
				t.Errorf("MountProblem() = %q, %v; want %q", got, err, tc.want)
			}
		})
	}
}
