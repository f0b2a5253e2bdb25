package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Conditions of a CostJob of type MonthClose. Its runs write them.
const (
	// TypeMonthClosed is True if every month that is due is closed.
	TypeMonthClosed = "MonthClosed"

	// TypeCloseWarnings is True while the latest close has warnings, and absent otherwise.
	TypeCloseWarnings = "CloseWarnings"

	// TypeDelivered is True if no delivery is pending or failed. It is absent while there is
	// no destination and nothing to deliver.
	TypeDelivered = "Delivered"
)

// Reasons for the conditions and events of a CostJob of type MonthClose.
const (
	// ReasonNoMonthDue means that every month whose grace period has passed is closed or empty.
	ReasonNoMonthDue = "NoMonthDue"

	// ReasonCloseBlocked means that a month is due and has blockers.
	ReasonCloseBlocked = "CloseBlocked"

	// ReasonCloseFailed means that an error ended the close.
	ReasonCloseFailed = "CloseFailed"

	// ReasonDuplicateCostJob means that an older CostJob of type MonthClose exists.
	ReasonDuplicateCostJob = "DuplicateCostJob"

	// ReasonClosedWithWarnings is the reason of CloseWarnings.
	ReasonClosedWithWarnings = "ClosedWithWarnings"

	// ReasonAllDelivered means that no delivery is pending or failed.
	ReasonAllDelivered = "AllDelivered"

	// ReasonDeliveryPending means that some deliveries have no result yet.
	ReasonDeliveryPending = "DeliveryPending"

	// ReasonDeliveryFailed means that the last attempt of some deliveries failed.
	ReasonDeliveryFailed = "DeliveryFailed"
)

// MonthClose configures the unattended close. It cannot override a blocker.
type MonthClose struct {
	// Issuer is printed on the statements. An omitted detail is that of the previous close; "-" removes
	// an address or a tax ID.
	Issuer Issuer `json:"issuer"`

	// NumberPrefix precedes the counter in a statement's number. If omitted, it is that of
	// the previous close; "-" removes it.
	// +optional
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="self.matches('^([A-Za-z0-9][-A-Za-z0-9._/]*|-)$')",message="must be letters, digits and . _ / -, starting with a letter or digit, such as INV"
	NumberPrefix string `json:"numberPrefix,omitempty"`

	// Grace is how long after its end a month stays open.
	// +optional
	// +kubebuilder:default="24h"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s') && duration(self) <= duration('2160h')",message="must be a Go duration from 0s to 2160h, such as 24h"
	Grace *metav1.Duration `json:"grace,omitempty"`

	// FirstMonth is the earliest month to close and deliver. If omitted, it is the month
	// before the first run. An earlier month with open charges blocks the close.
	// +optional
	FirstMonth Month `json:"firstMonth,omitempty"`

	// Delivery lists the destinations of the months that are closed from now on.
	// +optional
	Delivery Delivery `json:"delivery,omitzero"`
}

// An Issuer is the sender of statements.
type Issuer struct {
	// Name is the issuer's legal name.
	// +kubebuilder:validation:MinLength=1
	Name TextLine `json:"name"`

	// Address lists the lines of the postal address.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	Address []TextLine `json:"address,omitempty"`

	// Email is the address for questions. Replies to mailed statements go there.
	// +optional
	Email EmailAddress `json:"email,omitempty"`

	// TaxID is the issuer's tax number.
	// +optional
	TaxID TextLine `json:"taxID,omitempty"`
}

// Delivery configures where statements go.
type Delivery struct {
	// S3 stores each statement's PDF and the FOCUS export in a bucket.
	// +optional
	S3 *S3Delivery `json:"s3,omitempty"`

	// Mail sends each account its own statements.
	// +optional
	Mail *MailDelivery `json:"mail,omitempty"`

	// Timeout limits the transfer of one statement.
	// +optional
	// +kubebuilder:default="2m"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s') && duration(self) <= duration('30m')",message="must be a Go duration from 1s to 30m, such as 2m"
	Timeout *metav1.Duration `json:"timeout,omitempty"`
}

// A SecretName names a Secret in the CostJob's namespace.
// +kubebuilder:validation:MaxLength=253
// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`
type SecretName string

// S3Delivery is a bucket of an S3-compatible service.
// +kubebuilder:validation:XValidation:rule="self.endpoint.startsWith('https://') || has(self.allowHTTP) && self.allowHTTP",message="endpoint must use https unless allowHTTP is true"
type S3Delivery struct {
	// Endpoint is the service's URL, such as https://s3.eu-central-1.amazonaws.com.
	// +kubebuilder:validation:MaxLength=300
	// +kubebuilder:validation:XValidation:rule="self.matches('^https?://[^/@?#[:space:]]+/?$')",message="must be a URL without credentials or a path, such as https://s3.example.com"
	Endpoint string `json:"endpoint"`

	// AllowHTTP permits an endpoint without TLS.
	// +optional
	AllowHTTP bool `json:"allowHTTP,omitempty"`

	// Region of the bucket. If omitted, it is taken from the endpoint or asked of the service.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[-A-Za-z0-9_]+$`
	Region string `json:"region,omitempty"`

	// Bucket is the name of an existing bucket.
	// +kubebuilder:validation:Pattern=`^[a-z0-9][-a-z0-9._]{1,61}[a-z0-9]$`
	Bucket string `json:"bucket"`

	// Prefix is the folder of all keys, such as finance/kubernetes.
	// +optional
	// +kubebuilder:validation:MaxLength=200
	// +kubebuilder:validation:XValidation:rule="self.matches('^([-A-Za-z0-9_=][-A-Za-z0-9_=.]*/?)*$')",message="must be folders of letters, digits and - _ = . that do not start with a dot, such as finance/kubernetes"
	Prefix string `json:"prefix,omitempty"`

	// CredentialsSecret has the keys AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, optionally,
	// AWS_SESSION_TOKEN.
	CredentialsSecret SecretName `json:"credentialsSecret"`

	// CASecret has the key ca.crt, whose certificates replace the system's.
	// +optional
	CASecret SecretName `json:"caSecret,omitempty"`

	// Export configures the FOCUS file.
	// +optional
	Export ExportOptions `json:"export,omitzero"`
}

// ExportOptions select the form of a FOCUS export.
type ExportOptions struct {
	// Format is the file format. If omitted, it is csv.
	// +optional
	// +kubebuilder:validation:Enum=csv;parquet
	Format string `json:"format,omitempty"`

	// Granularity is the unit per which charges are summed. If omitted, it is day.
	// +optional
	// +kubebuilder:validation:Enum=hour;day;month
	Granularity string `json:"granularity,omitempty"`

	// FOCUSVersion is the version of the format. If omitted, it is "1.2".
	// +optional
	// +kubebuilder:validation:Enum="1.2";"1.3";"1.4"
	FOCUSVersion string `json:"focusVersion,omitempty"`
}

// MailDelivery is an SMTP server and the recipients that BillingAccounts do not name.
// +kubebuilder:validation:XValidation:rule="!has(self.credentialsSecret) || !has(self.tls) || self.tls != 'None'",message="credentialsSecret needs tls StartTLS or Implicit: the password is never sent in plain text"
type MailDelivery struct {
	// Host is the server's name or IP address.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^([-A-Za-z0-9_.]+|[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*)$')",message="must be a host name or IP address without a port, such as smtp.example.com"
	Host string `json:"host"`

	// Port of the server. If omitted, it is 587 for StartTLS, 465 for Implicit and 25 for None.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port int32 `json:"port,omitempty"`

	// TLS selects the encryption. StartTLS fails if the server does not offer it.
	// +optional
	// +kubebuilder:default=StartTLS
	// +kubebuilder:validation:Enum=StartTLS;Implicit;None
	TLS string `json:"tls,omitempty"`

	// From is the sender's address.
	From EmailAddress `json:"from"`

	// CredentialsSecret has the keys username and password. If omitted, there is no login.
	// +optional
	CredentialsSecret SecretName `json:"credentialsSecret,omitempty"`

	// CASecret has the key ca.crt, whose certificates replace the system's.
	// +optional
	CASecret SecretName `json:"caSecret,omitempty"`

	// Namespaces lists the recipients for namespaces without a BillingAccount.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=500
	Namespaces []NamespaceRecipients `json:"namespaces,omitempty"`

	// FallbackTo receives the statements that have no other recipient. If omitted, their
	// delivery fails.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=20
	FallbackTo []EmailAddress `json:"fallbackTo,omitempty"`
}

// NamespaceRecipients receive the statements of one namespace.
type NamespaceRecipients struct {
	// Name of the namespace.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Name string `json:"name"`

	// UID is the namespaceUid of its statements. It is needed once several namespaces have
	// had the name, and for a new address once the namespace has no active Subscription.
	// +optional
	// +kubebuilder:validation:Pattern=`^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`
	UID string `json:"uid,omitempty"`

	// To lists the addresses.
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=20
	// +kubebuilder:validation:items:MaxLength=254
	To []string `json:"to"`
}

// MonthCloseStatus is the progress of a CostJob of type MonthClose.
type MonthCloseStatus struct {
	// LastClosed is the latest closed month.
	// +optional
	LastClosed Month `json:"lastClosed,omitempty"`

	// NextMonth is the month to close next.
	// +optional
	NextMonth Month `json:"nextMonth,omitempty"`

	// Blockers counts the blockers of the next month, by reason.
	// +optional
	Blockers map[string]int32 `json:"blockers,omitempty"`

	// Warnings counts the warnings of the latest close, by reason.
	// +optional
	Warnings map[string]int32 `json:"warnings,omitempty"`

	// PendingDeliveries counts the deliveries that have no result yet.
	// +optional
	PendingDeliveries int32 `json:"pendingDeliveries,omitempty"`

	// FailedDeliveries counts the deliveries whose last attempt failed.
	// +optional
	FailedDeliveries int32 `json:"failedDeliveries,omitempty"`
}
