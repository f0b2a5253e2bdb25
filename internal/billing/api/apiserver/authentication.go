package apiserver

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/request/headerrequest"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
)

// authenticationConfigMap, in kube-system, is where kube-apiserver publishes how to
// recognize it.
const authenticationConfigMap = "extension-apiserver-authentication"

// A proxyAuthenticator trusts identity headers, such as X-Remote-User, only from a client
// certificate with the request-header CA and one of the allowed names.
type proxyAuthenticator struct {
	current atomic.Pointer[authenticator.Request]
}

// startAuthenticator follows the ConfigMap until ctx is canceled. It keeps the last valid
// content. k8s.io/apiserver has controllers for this, but they need the clientset of all
// API groups, which would add megabytes to the resident memory of every mode.
func startAuthenticator(ctx context.Context, core rest.Interface, log logr.Logger) *proxyAuthenticator {
	a := &proxyAuthenticator{}
	load := func(object any) {
		configMap, _ := object.(*corev1.ConfigMap) // The informer has no other type.
		next, err := newAuthenticator(configMap.Data)
		if err != nil {
			log.Error(err, "cannot use ConfigMap kube-system/"+authenticationConfigMap+"; check the --requestheader flags of kube-apiserver")
			return
		}
		a.current.Store(&next)
	}
	_, informer := cache.NewInformerWithOptions(cache.InformerOptions{
		ListerWatcher: cache.NewListWatchFromClient(core, "configmaps", metav1.NamespaceSystem, fields.OneTermEqualSelector("metadata.name", authenticationConfigMap)),
		ObjectType:    &corev1.ConfigMap{},
		Handler:       cache.ResourceEventHandlerFuncs{AddFunc: load, UpdateFunc: func(_, object any) { load(object) }},
	})
	go informer.RunWithContext(logr.NewContext(ctx, log))
	return a
}

func newAuthenticator(data map[string]string) (authenticator.Request, error) {
	const caKey = "requestheader-client-ca-file"
	ca, err := dynamiccertificates.NewStaticCAContent(caKey, []byte(data[caKey]))
	if err != nil {
		return nil, err
	}
	var errs []error
	list := func(key string) (values headerrequest.StaticStringSlice) {
		if err := json.Unmarshal([]byte(cmp.Or(data[key], "[]")), &values); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", key, err))
		}
		return values
	}
	verifier := headerrequest.NewDynamicVerifyOptionsSecure(ca.VerifyOptions, list("requestheader-allowed-names"),
		list("requestheader-username-headers"), list("requestheader-uid-headers"), list("requestheader-group-headers"), list("requestheader-extra-headers-prefix"))
	return verifier, errors.Join(errs...)
}

func (a *proxyAuthenticator) AuthenticateRequest(r *http.Request) (*authenticator.Response, bool, error) {
	if !a.ready() {
		return nil, false, nil
	}
	return (*a.current.Load()).AuthenticateRequest(r)
}

func (a *proxyAuthenticator) ready() bool { return a.current.Load() != nil }
