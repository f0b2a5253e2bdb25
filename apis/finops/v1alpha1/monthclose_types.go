package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// AnnotationApproveClose on a CostJob approves the held totals of a month. Its value is
// status.monthClose.review.approval.
const AnnotationApproveClose = "finops.stakater.com/approve-close"

// Conditions of a CostJob of type MonthClose. Its runs write them.
const (
	// TypeMonthClosed is True if every month that is due is closed.
	TypeMonthClosed = "MonthClosed"

	// TypeCloseWarnings is True while the latest close has warnings, and absent otherwise.
	TypeCloseWarnings = "CloseWarnings"

	// TypeDelivered is True if no delivery is pending or failed. It is absent while there is
	// no destination and nothing to deliver.
	TypeDelivered = "Delivered"

	// TypeDraftsSent is True once every address in review.to has the drafts of the month that has
	// ended. The close removes it, unless some drafts were not sent.
	TypeDraftsSent = "DraftsSent"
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

	// ReasonDraftsSent means that the mail server has accepted all drafts.
	ReasonDraftsSent = "DraftsSent"

	// ReasonDraftsPending means that the drafts wait for the month's charges, or are being sent.
	ReasonDraftsPending = "DraftsPending"

	// ReasonDraftsFailed means that the last attempt to send the drafts to some address failed.
	ReasonDraftsFailed = "DraftsFailed"

	// ReasonClosedWithoutDrafts means that a run closed a month whose drafts were not all sent.
	ReasonClosedWithoutDrafts = "ClosedWithoutDrafts"
)

// MonthClose configures the unattended close. It overrides no blocker but those of mixedCurrencies.
// +kubebuilder:validation:XValidation:rule="!has(self.review) || !has(self.review.to) || size(self.review.to) == 0 || has(self.delivery) && has(self.delivery.mail)",message="review.to needs a mail server: set delivery.mail"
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

	// Review mails drafts before the close, and holds it if a total changes too much.
	// +optional
	Review *Review `json:"review,omitempty"`

	// MixedCurrencies lists the accounts and namespaces that are meant to get statements in
	// several currencies. Any other blocks the close with MixedCurrencies.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=500
	MixedCurrencies []MixedCurrencies `json:"mixedCurrencies,omitempty"`
}

// Review configures the checks that precede a close.
// +kubebuilder:validation:XValidation:rule="has(self.to) && size(self.to) > 0 || has(self.holdAbove)",message="set to, holdAbove or both"
type Review struct {
	// To receives the drafts of all customers when the grace period begins, through delivery.mail.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=20
	To []EmailAddress `json:"to,omitempty"`

	// HoldAbove blocks the close with NeedsReview if the total of an account or namespace differs
	// from its last statement in that currency by more than both limits.
	// +optional
	HoldAbove *HoldAbove `json:"holdAbove,omitempty"`
}

// HoldAbove limits the rise or fall of a total.
type HoldAbove struct {
	// ChangePercent is the limit as a percentage of the last statement, such as "50".
	ChangePercent Decimal `json:"changePercent"`

	// Amount is the limit in units of each statement's currency, such as "500.00".
	Amount Amount `json:"amount"`
}

// MixedCurrencies accepts statements in several currencies for one account or namespace.
// +kubebuilder:validation:XValidation:rule="has(self.account) != has(self.__namespace__)",message="set either account or namespace"
type MixedCurrencies struct {
	// Account is the name of a BillingAccount.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	Account string `json:"account,omitempty"`

	// Namespace is the name of a namespace without a BillingAccount.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Namespace string `json:"namespace,omitempty"`

	// Currencies lists the accepted currencies. A mix with any other still blocks the close.
	// +listType=set
	// +kubebuilder:validation:MinItems=2
	// +kubebuilder:validation:MaxItems=10
	Currencies []Currency `json:"currencies"`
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
	// AWS_SESSION_TOKEN. Set either it or useDefaultCredentials.
	// +optional
	CredentialsSecret SecretName `json:"credentialsSecret,omitempty"`

	// UseDefaultCredentials takes the credentials from AWS's default chain in the CostJob's pod,
	// such as the role of its ServiceAccount.
	// +optional
	UseDefaultCredentials bool `json:"useDefaultCredentials,omitempty"`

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

	// Review is the state of the next month from its end until its close, if spec.monthClose.review is set.
	// +optional
	Review *ReviewStatus `json:"review,omitempty"`
}

// ReviewStatus is the state of a month that has ended and is still open.
type ReviewStatus struct {
	// Month is the month under review.
	Month Month `json:"month"`

	// Approval is the value of the annotation finops.stakater.com/approve-close that approves the
	// held totals. It changes with them.
	// +optional
	Approval string `json:"approval,omitempty"`

	// Approved is true if the annotation had that value in the last run.
	// +optional
	Approved bool `json:"approved,omitempty"`

	// HeldTotals counts the totals whose change exceeds holdAbove.
	// +optional
	HeldTotals int32 `json:"heldTotals,omitempty"`

	// Held lists the 100 of them that changed most.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=100
	Held []HeldTotal `json:"held,omitempty"`

	// Drafts is the progress of the mail to each address.
	// +optional
	// +listType=atomic
	Drafts []DraftDelivery `json:"drafts,omitempty"`
}

// A HeldTotal is a total whose change exceeds holdAbove.
type HeldTotal struct {
	// Account is the name of the BillingAccount.
	// +optional
	Account string `json:"account,omitempty"`

	// Namespace is the name of a namespace without a BillingAccount.
	// +optional
	Namespace string `json:"namespace,omitempty"`

	// Currency is that of the amounts.
	Currency string `json:"currency"`

	// Total is what the close would bill, in currency units.
	Total string `json:"total"`

	// PreviousTotal is that of the last statement, or zero.
	PreviousTotal string `json:"previousTotal"`

	// LargestChanges lists the meters or kinds of lines that changed most, such as "cpuHour +900.00".
	// +optional
	// +listType=atomic
	LargestChanges []string `json:"largestChanges,omitempty"`
}

// A DraftDelivery is the progress of a month's drafts to one address.
type DraftDelivery struct {
	// To is the address.
	To string `json:"to"`

	// Messages is the number of messages into which the drafts are divided.
	// +optional
	Messages int32 `json:"messages,omitempty"`

	// Sent counts those that the mail server has accepted.
	// +optional
	Sent int32 `json:"sent,omitempty"`

	// Unconfirmed counts the copies of the next message that may have arrived.
	// +optional
	Unconfirmed int32 `json:"unconfirmed,omitempty"`

	// Division identifies which drafts each message has.
	// +optional
	Division string `json:"division,omitempty"`

	// Error is why the last attempt failed.
	// +optional
	Error string `json:"error,omitempty"`
}

// Done reports whether all messages were sent.
func (d *DraftDelivery) Done() bool { return d.Messages > 0 && d.Sent >= d.Messages }
