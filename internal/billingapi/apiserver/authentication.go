package apiserver

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/request/headerrequest"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/client-go/kubernetes"
)

// authenticationConfigMap is where kube-apiserver publishes how to recognize it.
const authenticationConfigMap = "extension-apiserver-authentication"

// A proxyAuthenticator trusts identity headers, such as X-Remote-User, only from a client
// certificate with the request-header CA and one of the allowed names.
type proxyAuthenticator struct {
	authenticator.Request

	ca      *dynamiccertificates.ConfigMapCAController
	headers *headerrequest.RequestHeaderAuthRequestController
}

// startAuthenticator watches the ConfigMap until ctx is canceled.
func startAuthenticator(ctx context.Context, clients kubernetes.Interface) (*proxyAuthenticator, error) {
	ca, err := dynamiccertificates.NewDynamicCAFromConfigMapController("request-header",
		metav1.NamespaceSystem, authenticationConfigMap, "requestheader-client-ca-file", clients)
	if err != nil {
		return nil, err
	}
	headers := headerrequest.NewRequestHeaderAuthRequestController(authenticationConfigMap, metav1.NamespaceSystem, clients,
		"requestheader-username-headers", "requestheader-uid-headers", "requestheader-group-headers",
		"requestheader-extra-headers-prefix", "requestheader-allowed-names")
	// Load the allowed names before the CA: an empty list allows every name.
	if err := headers.RunOnce(ctx); err != nil {
		return nil, fmt.Errorf("cannot read ConfigMap kube-system/%s: %w", authenticationConfigMap, err)
	}
	go headers.Run(ctx, 1)
	go ca.Run(ctx, 1)

	type current = headerrequest.StringSliceProviderFunc
	return &proxyAuthenticator{ca: ca, headers: headers, Request: headerrequest.NewDynamicVerifyOptionsSecure(
		ca.VerifyOptions, current(headers.AllowedClientNames),
		current(headers.UsernameHeaders), current(headers.UIDHeaders), current(headers.GroupHeaders), current(headers.ExtraHeaderPrefixes),
	)}, nil
}

func (a *proxyAuthenticator) ready() bool {
	return len(a.ca.CurrentCABundleContent()) > 0 && len(a.headers.UsernameHeaders()) > 0
}
