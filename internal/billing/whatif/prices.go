package whatif

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	strictjson "sigs.k8s.io/json"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
	"github.com/provider-finops/provider-finops/internal/kube/manifest"
)

// Prices replace the stored ones. Their JSON form does not depend on the layout or
// the metadata of the file they came from.
type Prices struct {
	// PriceBook replaces the rates of usage. Nil keeps the stored rates.
	PriceBook *pricing.Prices `json:"priceBook"`
	// Scheduled holds the PriceBook's rates after each of its dated changes, oldest first.
	Scheduled []rerating.DatedPrices `json:"scheduled,omitempty"`
	// Offerings replace the pricing of the Offerings with the same NAMESPACE/NAME.
	Offerings map[string]v1alpha1.Pricing `json:"offerings"`

	// Example reports that the PriceBook has spec.example.
	Example bool `json:"-"`

	warnings []string
}

// Names reports whether the prices can set a fee, meter or class: by a rate, or by an Offering.
func (p *Prices) Names(source meter.Name) bool {
	var l rerating.Layer
	l.SetPrices(p.PriceBook, p.Scheduled)
	return len(p.Offerings) > 0 || l.Rates(source)
}

// layer returns the prices as a layer that covers everything.
func (p *Prices) layer() (*rerating.Layer, error) {
	l := &rerating.Layer{Offerings: map[string]rerating.Offering{}}
	l.SetPrices(p.PriceBook, p.Scheduled)
	for name, spec := range p.Offerings {
		terms, err := objects.Terms(spec)
		if err != nil {
			return nil, err
		}
		l.Offerings[name] = rerating.Offering{Terms: terms, ShareIdle: spec.ShareIdle}
	}
	return l, nil
}

const exampleFile = `apiVersion: finops.stakater.com/v1alpha1
kind: PriceBook
metadata: {name: proposal}
spec:
  currency: EUR
  valuationMode: currency
  rates: {cpuHour: "0.025", ramGbHour: "0.004"}`

// ParsePrices reads YAML or JSON manifests, such as the output of kubectl get: at most
// one PriceBook, and any number of Offerings. It returns a *bill.InputError for other
// kinds and for unknown, repeated or invalid fields.
func ParsePrices(data []byte) (Prices, error) {
	p := Prices{Offerings: map[string]v1alpha1.Pricing{}}
	if err := p.addDocuments(data); err != nil {
		return Prices{}, invalidFile(err)
	}
	if p.PriceBook == nil && len(p.Offerings) == 0 {
		return Prices{}, invalidFile(errors.New("the file has no PriceBook or Offering"))
	}
	return p, nil
}

func invalidFile(err error) error {
	return bill.Invalidf("%w\nThe file holds a PriceBook, Offerings or both, separated by ---. For example:\n%s", err, exampleFile)
}

func (p *Prices) addDocuments(data []byte) error {
	data, err := manifest.Clean(data)
	if err != nil {
		return err
	}
	if err := manifest.Fields(data, checkNumber); err != nil {
		return err
	}
	// Read also returns the documents before an unreadable one, whose errors come first.
	documents, err := manifest.Read[json.RawMessage](data, manifest.Strict)
	for i, document := range documents {
		if err := p.addObject(document); err != nil {
			return fmt.Errorf("document %d: %w", i+1, err)
		}
	}
	if err != nil {
		return fmt.Errorf("document %d: %w", len(documents)+1, err)
	}
	return nil
}

func (p *Prices) addObject(object []byte) error {
	if string(object) == "null" { // Only comments.
		return nil
	}
	var head struct {
		metav1.TypeMeta `json:",inline"`

		Items []json.RawMessage `json:"items"`
	}
	if json.Unmarshal(object, &head) != nil || head.Kind == "" {
		return errors.New("expected a manifest with apiVersion and kind")
	}
	switch version := v1alpha1.GroupVersion.String(); {
	case slices.Contains([]string{"List", "PriceBookList", "OfferingList"}, head.Kind):
		for i, item := range head.Items {
			if err := p.addObject(item); err != nil {
				return fmt.Errorf("items[%d]: %w", i, err)
			}
		}
		return nil
	case head.Kind != "PriceBook" && head.Kind != "Offering":
		return fmt.Errorf("kind must be PriceBook or Offering, not %.60q", head.Kind)
	case head.APIVersion != version:
		return fmt.Errorf("apiVersion must be %s, not %.60q", version, head.APIVersion)
	case head.Kind == "PriceBook":
		return p.addPriceBook(object)
	default:
		return p.addOffering(object)
	}
}

func decodeStrict(object []byte, into any) error {
	unknown, err := strictjson.UnmarshalStrict(object, into)
	// Only the standard decoder exports the field of a type error.
	if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](json.Unmarshal(object, into)); ok {
		const whole = "a whole number without quotes, such as 400000"
		want := map[reflect.Kind]string{reflect.String: "a quoted string", reflect.Int32: whole, reflect.Int64: whole, reflect.Slice: "a list", reflect.Bool: "true or false"}
		return fmt.Errorf("%s must be %s; found %s", mismatch.Field, cmp.Or(want[mismatch.Type.Kind()], "a map"), mismatch.Value)
	}
	if invalid, ok := errors.AsType[*time.ParseError](err); ok {
		return fmt.Errorf("%.60q must be a time with its zone, such as 2027-06-01T00:00:00Z", invalid.Value)
	}
	return errors.Join(append(unknown, err)...)
}
