package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// A CloudCostColumn selects which cost of a FOCUS row counts.
// +kubebuilder:validation:Enum=Billed;Effective
type CloudCostColumn string

const (
	// CloudCostBilled is the column BilledCost: what the cloud invoices in the month.
	CloudCostBilled CloudCostColumn = "Billed"

	// CloudCostEffective is the column EffectiveCost, which spreads prepayments over their use.
	CloudCostEffective CloudCostColumn = "Effective"
)

// CloudCosts says where a cloud's bill in the FOCUS format is, and how to read it.
type CloudCosts struct {
	// S3 is the bucket of the export.
	S3 S3Source `json:"s3"`

	// NamespaceTag is the key of the tag whose value is the namespace.
	// +optional
	// +kubebuilder:default=namespace
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=256
	NamespaceTag string `json:"namespaceTag,omitempty"`

	// Cost is Billed or Effective.
	// +optional
	// +kubebuilder:default=Billed
	Cost CloudCostColumn `json:"cost,omitempty"`

	// Exclude selects the rows that are the cluster's own cost, such as its nodes and disks.
	// They are not billed.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=50
	Exclude []CloudCostExclusion `json:"exclude,omitempty"`

	// ExchangeRates convert the bill into the PriceBook's currency.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=240
	ExchangeRates []ExchangeRate `json:"exchangeRates,omitempty"`

	// CompleteAfter is how long after its end the cloud has delivered all of a month. Until
	// then, the month cannot be closed.
	// +optional
	// +kubebuilder:default="120h"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s') && duration(self) <= duration('720h')",message="must be a Go duration from 0s to 720h, such as 120h"
	CompleteAfter *metav1.Duration `json:"completeAfter,omitempty"`
}

// S3Source is a bucket of an S3-compatible service to which a cloud exports its bill.
// +kubebuilder:validation:XValidation:rule="self.endpoint.startsWith('https://') || has(self.allowHTTP) && self.allowHTTP",message="endpoint must use https unless allowHTTP is true"
type S3Source struct {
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

	// Prefix is the folder of one export, such as focus/.
	// +optional
	// +kubebuilder:validation:MaxLength=200
	// +kubebuilder:validation:XValidation:rule="self.matches('^([-A-Za-z0-9_=][-A-Za-z0-9_=.]*/?)*$')",message="must be folders of letters, digits and - _ = . that do not start with a dot, such as focus/"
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
}

// A CloudCostExclusion selects rows by a column or by a tag.
// +kubebuilder:validation:XValidation:rule="has(self.column) != has(self.tag)",message="set exactly one of column and tag, as in {column: ServiceCategory, values: [Compute]}"
// +kubebuilder:validation:XValidation:rule="!has(self.column) || has(self.values)",message="a column needs values, as in {column: ServiceCategory, values: [Compute]}"
type CloudCostExclusion struct {
	// Column is the name of a column, such as ServiceCategory.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	Column string `json:"column,omitempty"`

	// Tag is the key of a tag.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=256
	Tag string `json:"tag,omitempty"`

	// Values are those that match. If omitted, any value of the tag does.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:MaxLength=512
	Values []string `json:"values,omitempty"`
}

// An ExchangeRate converts one currency into that of the PriceBook.
type ExchangeRate struct {
	// Currency is that of the cloud's bill.
	Currency Currency `json:"currency"`

	// Rate is what one unit of it costs in the PriceBook's currency.
	// +kubebuilder:validation:XValidation:rule="self.matches('[1-9]')",message=`must be above zero, such as "0.92"`
	Rate Decimal `json:"rate"`

	// From is the first month. The rate applies until a later one does.
	// +optional
	From Month `json:"from,omitempty"`
}

// A CloudDelivery is the newest version of one month of a cloud's bill.
type CloudDelivery struct {
	// Period is the month, such as 2027-01.
	Period string `json:"period"`

	// Rows is the number of rows.
	Rows int64 `json:"rows"`

	// Total maps each currency code to the decimal sum of all rows.
	// +optional
	// +mapType=atomic
	Total map[string]string `json:"total,omitempty"`

	// DeliveredAt is when the cloud wrote it.
	// +kubebuilder:validation:XValidation:rule="self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')",message="must be a time from 1970 to 9998"
	DeliveredAt metav1.Time `json:"deliveredAt"`
}
