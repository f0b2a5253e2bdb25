package controlplane

import (
	"fmt"
	"net"
	"path/filepath"
	"strconv"
)

const (
	loopback       = "127.0.0.1"
	serviceNetwork = "10.96.0.0/24"
	serviceAddress = "10.96.0.1" // ClusterIP of the kubernetes Service.
)

// servingHosts are the SANs of the API server's certificate.
var servingHosts = []string{
	loopback, "localhost", "kubernetes", "kubernetes.default", "kubernetes.default.svc",
	"kubernetes.default.svc.cluster.local", serviceAddress,
}

// ports holds the ports of one start attempt.
type ports struct{ etcd, etcdPeer, apiServer int }

func (p ports) etcdURL() string      { return "http://" + loopbackAddress(p.etcd) }
func (p ports) etcdPeerURL() string  { return "http://" + loopbackAddress(p.etcdPeer) }
func (p ports) apiServerURL() string { return "https://" + loopbackAddress(p.apiServer) }

func loopbackAddress(port int) string { return net.JoinHostPort(loopback, strconv.Itoa(port)) }

func etcdArguments(dir string, p ports) []string {
	return []string{
		"--name=finops-test",
		"--data-dir=" + filepath.Join(dir, "etcd"),
		"--listen-client-urls=" + p.etcdURL(),
		"--advertise-client-urls=" + p.etcdURL(),
		"--listen-peer-urls=" + p.etcdPeerURL(),
		"--initial-advertise-peer-urls=" + p.etcdPeerURL(),
		"--initial-cluster=finops-test=" + p.etcdPeerURL(),
		"--unsafe-no-fsync", // The data is disposable.
		"--log-level=warn",
	}
}

func apiServerArguments(dir, logs string, p ports) []string {
	file := func(name string) string { return filepath.Join(dir, name) }
	return []string{
		"--etcd-servers=" + p.etcdURL(),
		"--bind-address=" + loopback,
		fmt.Sprintf("--secure-port=%d", p.apiServer),
		"--advertise-address=" + loopback,
		"--endpoint-reconciler-type=none", // Endpoints may not be loopback addresses.
		"--tls-cert-file=" + file("apiserver.crt"),
		"--tls-private-key-file=" + file("apiserver.key"),
		"--client-ca-file=" + file("ca.crt"),
		"--authorization-mode=Node,RBAC",
		"--enable-admission-plugins=NodeRestriction",
		// Without these flags the controller manager keeps logging a missing CA.
		"--requestheader-client-ca-file=" + file("ca.crt"),
		"--requestheader-allowed-names=front-proxy-client",
		"--requestheader-username-headers=X-Remote-User",
		"--requestheader-group-headers=X-Remote-Group",
		"--requestheader-extra-headers-prefix=X-Remote-Extra-",
		"--proxy-client-cert-file=" + file("front-proxy-client.crt"),
		"--proxy-client-key-file=" + file("front-proxy-client.key"),
		"--service-account-issuer=https://kubernetes.default.svc",
		"--service-account-key-file=" + file("sa.pub"),
		"--service-account-signing-key-file=" + file("sa.key"),
		"--service-cluster-ip-range=" + serviceNetwork,
		"--audit-policy-file=" + file("audit.yaml"),
		"--audit-log-path=" + filepath.Join(logs, AuditLog),
	}
}

func controllerManagerArguments(dir string, disableCronJobs bool) []string {
	file := func(name string) string { return filepath.Join(dir, name) }
	controllers := "*"
	if disableCronJobs {
		controllers = "*,-cronjob-controller"
	}
	return []string{
		"--kubeconfig=" + file("controller-manager.kubeconfig"),
		"--controllers=" + controllers,
		"--secure-port=0", // Readiness is inferred from the default ServiceAccount.
		"--leader-elect=false",
		"--kube-api-qps=500", "--kube-api-burst=1000", // Client throttling would slow down startup.
		"--use-service-account-credentials=true", // Each controller has its own role.
		"--service-account-private-key-file=" + file("sa.key"),
		"--root-ca-file=" + file("ca.crt"),
		"--cluster-signing-cert-file=" + file("ca.crt"),
		"--cluster-signing-key-file=" + file("ca.key"),
	}
}
