package demo

// An action is a shell command of the catalog demo. If await is set, the command only
// reads, and is repeated until its output matches that regular expression.
type action struct{ command, await string }

var catalogSteps = []struct {
	title, summary string
	actions        []action
}{
	{"Publish four components", "A service needs cert-manager, a database and shared configuration. All four are stand-ins.", []action{
		{command: `solarctl lint examples/catalog/base --recursive`},
		{command: `solarctl package push examples/catalog/base --registry "http://$REGISTRY/components"`},
	}},
	{"Discover and lock", "The catalog scans the registry and chooses one version of each dependency.", []action{
		{command: `kubectl create namespace catalog`},
		{command: `sed "s/registry.example.com/$REGISTRY/" examples/catalog/registry.yaml | kubectl apply -n catalog -f -`},
		{`solarctl tree platform-service:2.3.0 -n catalog`, `cert-manager +1\.15\.0 .* Locked`},
	}},
	{"Deliver a patch", "Only cert-manager is pushed. The lock of the service advances within its range.", []action{
		{command: `solarctl package push examples/catalog/patch --registry "http://$REGISTRY/components"`},
		{`solarctl tree platform-service:2.3.0 -n catalog`, `cert-manager +1\.15\.1 .* Locked`},
		{`solarctl explain cert-manager:1.15.1 -n catalog`, `Used by: .*platform-service`},
	}},
	{"Preview a release", "A Target is a cluster. Its plan lists what it would run, dependencies first.", []action{
		{command: `kubectl apply -n catalog -f examples/catalog/targets.yaml`},
		{`solarctl plan target edge-1 --add examples/catalog/release.yaml -n catalog`, `catalog/portal .* Accepted`},
	}},
	{"Release to two clusters", "Each component is rendered, and then one index per Target is pushed to the registry.", []action{
		{command: `kubectl apply -n catalog -f examples/catalog/release.yaml`},
		{`solarctl tree release portal -n catalog`, `(?s)(\nportal [^\n]* Published\n.*){2}`},
		{`kubectl get targets -n catalog`, `edge-1 .* True .*\nedge-2 .* True`},
	}},
	{"Connect a cluster", "Applied to a cluster with Flux, these objects deploy the index. This demo runs no Flux.", []action{
		{command: `solarctl target bootstrap edge-1 -n catalog`},
	}},
}
