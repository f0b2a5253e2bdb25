package install

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// A Database says which server holds the billing data.
type Database string

// The databases.
const (
	ChartDatabase    Database = "chart"    // The StatefulSet of the Helm chart.
	ExternalDatabase Database = "external" // Any other.
)

const (
	// postgresName names the Secret, Service and PersistentVolumeClaim of the ChartDatabase.
	postgresName = "finops-operator-postgresql"

	// annotationDatabase on that Secret records the Database that was last selected.
	annotationDatabase = v1alpha1.Group + "/database"
)

// ErrUnconfirmedSwitch means that billing would continue on another database than before.
var ErrUnconfirmedSwitch = errors.New("this cluster has Subscriptions, and the new database may lack their charges")

// A Selection is the database that a release is about to use.
type Selection struct {
	Namespace string
	Database  Database
	Confirmed bool // The user has agreed to switch to it.
}

// SelectDatabase records the selection, and generates the credentials of the ChartDatabase
// once. The chart cannot do either, because Argo CD renders it without access to the cluster.
// A switch that is not confirmed fails with ErrUnconfirmedSwitch if there are Subscriptions.
func SelectDatabase(ctx context.Context, c client.Client, s Selection, out io.Writer) error {
	key := client.ObjectKey{Namespace: s.Namespace, Name: postgresName}
	secret := &corev1.Secret{}
	err := c.Get(ctx, key, secret)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("cannot read Secret %s: %w", key, err)
	}
	exists := err == nil
	previous := ExternalDatabase
	if exists && secret.Annotations[annotationDatabase] != string(ExternalDatabase) {
		previous = ChartDatabase
	}
	if err := s.checkSwitch(ctx, c, previous); err != nil {
		return err
	}
	switch {
	case !exists && s.Database == ChartDatabase:
		err = c.Create(ctx, newCredentials(s.Namespace))
	case previous != s.Database:
		metav1.SetMetaDataAnnotation(&secret.ObjectMeta, annotationDatabase, string(s.Database))
		err = c.Update(ctx, secret)
	default:
		err = nil
	}
	if err != nil {
		return fmt.Errorf("cannot write Secret %s: %w", key, err)
	}
	fmt.Fprintf(out, "using the %s database\n", s.Database)
	return nil
}

func (s Selection) checkSwitch(ctx context.Context, c client.Client, previous Database) error {
	if s.Confirmed {
		return nil
	}
	change, err := s.change(ctx, c, previous)
	if err != nil || change == "" {
		return err
	}
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("SubscriptionList"))
	if err := c.List(ctx, list, client.Limit(1)); client.IgnoreNotFound(err) != nil && !meta.IsNoMatchError(err) {
		return fmt.Errorf("cannot list Subscriptions: %w", err)
	}
	if len(list.Items) == 0 {
		return nil
	}
	return fmt.Errorf("%s: %w. Copy the data as in docs/operations/postgresql.md, or accept the loss, and set the chart value database.switchTo=%s",
		change, ErrUnconfirmedSwitch, s.Database)
}

// change describes how the selection leaves the previous data behind, or returns "".
func (s Selection) change(ctx context.Context, c client.Client, previous Database) (string, error) {
	if previous != s.Database {
		return fmt.Sprintf("postgresql.enabled changes to %t", s.Database == ChartDatabase), nil
	}
	if s.Database == ExternalDatabase {
		return "", nil
	}
	key := client.ObjectKey{Namespace: s.Namespace, Name: postgresName}
	err := c.Get(ctx, key, &corev1.PersistentVolumeClaim{})
	if apierrors.IsNotFound(err) {
		return fmt.Sprintf("PersistentVolumeClaim %s is gone", key), nil
	}
	if err != nil {
		return "", fmt.Errorf("cannot read PersistentVolumeClaim %s: %w", key, err)
	}
	return "", nil
}

// newCredentials returns a Secret without Helm's or Argo CD's labels, so that neither deletes it.
func newCredentials(namespace string) *corev1.Secret {
	password := rand.Text()
	return &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: postgresName, Annotations: map[string]string{annotationDatabase: string(ChartDatabase)}},
		StringData: map[string]string{
			"password":                   password,
			"POSTGRES_CONNECTION_STRING": fmt.Sprintf("host=%s.%s.svc dbname=finops user=finops password=%s sslmode=disable", postgresName, namespace, password),
		},
	}
}
