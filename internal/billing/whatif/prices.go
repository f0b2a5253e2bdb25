package whatif

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"

	goyaml "go.yaml.in/yaml/v3"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	strictjson "sigs.k8s.io/json"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// Prices replace the stored ones. Their JSON form does not depend on the layout or
// the metadata of the file they came from.
type Prices struct {
	// PriceBook replaces the rates of all usage. Nil keeps the stored rates.
	PriceBook *PriceBook `json:"priceBook"`
	// Offerings replace the pricing of the Offerings with the same NAMESPACE/NAME.
	Offerings map[string]v1alpha1.Pricing `json:"offerings"`

	warnings []string
}

// A PriceBook holds usage rates. Usage without a rate is not charged.
type PriceBook struct {
	Currency string              `json:"currency"`
	Rates    pricing.ParsedRates `json:"rateMicros"`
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
	err := p.addDocuments(data)
	if err == nil && p.PriceBook == nil && len(p.Offerings) == 0 {
		err = errors.New("the file has no PriceBook or Offering")
	}
	if err != nil {
		return Prices{}, bill.Invalidf("%w\nThe file holds a PriceBook, Offerings or both, separated by ---. For example:\n%s", err, exampleFile)
	}
	return p, nil
}

func (p *Prices) addDocuments(data []byte) error {
	// Windows PowerShell redirects output as UTF-16 with a byte order mark.
	data, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), data)
	if err != nil {
		return err
	}
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(data))
	documents := utilyaml.NewYAMLReader(bufio.NewReader(strings.NewReader(text)))
	for n := 1; ; n++ {
		document, err := documents.Read()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			document, err = toJSON(document)
		}
		if err == nil {
			err = p.addObject(document)
		}
		if err != nil {
			return fmt.Errorf("document %d: %w", n, err)
		}
	}
}

func toJSON(document []byte) ([]byte, error) {
	object, err := yaml.YAMLToJSONStrict(document)
	if err != nil {
		return nil, err
	}
	// The conversion ignores everything after the first value, such as a second JSON object.
	var value any
	values := goyaml.NewDecoder(bytes.NewReader(document))
	if values.Decode(&value) == nil && !errors.Is(values.Decode(&value), io.EOF) {
		return nil, errors.New("unexpected text after the object")
	}
	return object, nil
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
	return errors.Join(append(unknown, err)...)
}
