package compose

import (
	"bytes"
	"encoding/json"
	"fmt"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/types/known/structpb"
)

// Patch types.
const (
	fromComposite        = "FromCompositeFieldPath"
	toComposite          = "ToCompositeFieldPath"
	combineFromComposite = "CombineFromComposite"
	combineToComposite   = "CombineToComposite"
	patchSet             = "PatchSet"
)

// required is the policy that delays a resource until the source field exists.
const required = "Required"

// Resources is the input of a step that patches and transforms.
type Resources struct {
	APIVersion string     `json:"apiVersion"`
	Kind       string     `json:"kind"`
	PatchSets  []PatchSet `json:"patchSets"`
	Resources  []Template `json:"resources"`

	Environment Environment `json:"environment"`
}

// An Environment holds the patches that run before any resource is rendered. They copy
// from the observed composite to a scratch object, or from there to the desired composite.
type Environment struct {
	Patches []Patch `json:"patches"`
}

// A PatchSet is a list of patches that several resources share.
type PatchSet struct {
	Name    string  `json:"name"`
	Patches []Patch `json:"patches"`
}

// A Template defines one composed resource.
type Template struct {
	Name            string           `json:"name"`
	Base            json.RawMessage  `json:"base"`
	Patches         []Patch          `json:"patches"`
	ReadinessChecks []ReadinessCheck `json:"readinessChecks"`
}

// A Patch copies a value from one object to another.
type Patch struct {
	Type          string      `json:"type"`
	FromFieldPath string      `json:"fromFieldPath"`
	ToFieldPath   string      `json:"toFieldPath"`
	PatchSetName  string      `json:"patchSetName"`
	Combine       *Combine    `json:"combine"`
	Transforms    []Transform `json:"transforms"`
	Policy        *Policy     `json:"policy"`
}

// A Policy controls how a missing source field is handled.
type Policy struct {
	FromFieldPath string `json:"fromFieldPath"`
}

// A Combine formats several values into one.
type Combine struct {
	Strategy  string     `json:"strategy"`
	Variables []Variable `json:"variables"`
	String    *struct {
		Format string `json:"fmt"`
	} `json:"string"`
}

// A Variable is one of the values that are combined.
type Variable struct {
	FromFieldPath string `json:"fromFieldPath"`
}

// kind is the type of the patch.
func (p Patch) kind() string {
	if p.Type == "" {
		return fromComposite
	}
	return p.Type
}

// to is the path of the field that is written.
func (p Patch) to() string {
	if p.ToFieldPath == "" {
		return p.FromFieldPath
	}
	return p.ToFieldPath
}

func (p Patch) required() bool { return p.Policy != nil && p.Policy.FromFieldPath == required }

// readsComposite reports whether the patch copies from the composite rather than to it.
func (p Patch) readsComposite() bool {
	return p.kind() == fromComposite || p.kind() == combineFromComposite
}

// decode parses the step input and rejects unknown fields.
func decode(input *structpb.Struct) (*Resources, error) {
	text, err := protojson.Marshal(input)
	if err != nil {
		return nil, fmt.Errorf("cannot read the input: %w", err)
	}
	in := &Resources{}
	strict := json.NewDecoder(bytes.NewReader(text))
	strict.DisallowUnknownFields()
	if err := strict.Decode(in); err != nil {
		return nil, fmt.Errorf("cannot decode invalid or unsupported input: %w", err)
	}
	if in.APIVersion != "pt.fn.crossplane.io/v1beta1" || in.Kind != "Resources" {
		return nil, fmt.Errorf("cannot read input of %s %s: want pt.fn.crossplane.io/v1beta1 Resources", in.APIVersion, in.Kind)
	}
	if err := in.Environment.validate(); err != nil {
		return nil, err
	}
	return in, in.expand()
}

func (e Environment) validate() error {
	for i, p := range e.Patches {
		if p.kind() == patchSet {
			return fmt.Errorf("environment patch %d: patch sets are not allowed", i)
		}
		if err := p.validate(); err != nil {
			return fmt.Errorf("environment patch %d: %w", i, err)
		}
	}
	return nil
}

// expand inlines patch sets into the templates and validates the patches.
func (in *Resources) expand() error {
	sets := map[string][]Patch{}
	for _, s := range in.PatchSets {
		for i, p := range s.Patches {
			if p.kind() == patchSet {
				return fmt.Errorf("patch %d of set %q: patch sets cannot be nested", i, s.Name)
			}
			if err := p.validate(); err != nil {
				return fmt.Errorf("patch %d of set %q: %w", i, s.Name, err)
			}
		}
		sets[s.Name] = s.Patches
	}
	if len(in.Resources) == 0 {
		return fmt.Errorf("resources is required")
	}
	for i := range in.Resources {
		t := &in.Resources[i]
		if t.Name == "" || len(t.Base) == 0 {
			return fmt.Errorf("resource %d (%q): name and base are required", i, t.Name)
		}
		var patches []Patch
		for j, p := range t.Patches {
			if err := p.validate(); err != nil {
				return fmt.Errorf("resource %q, patch %d: %w", t.Name, j, err)
			}
			if p.kind() != patchSet {
				patches = append(patches, p)
				continue
			}
			set, ok := sets[p.PatchSetName]
			if !ok {
				return fmt.Errorf("resource %q: cannot find patch set %q", t.Name, p.PatchSetName)
			}
			patches = append(patches, set...)
		}
		t.Patches = patches
	}
	return nil
}

func (p Patch) validate() error {
	switch p.kind() {
	case fromComposite, toComposite:
		if p.FromFieldPath == "" {
			return fmt.Errorf("fromFieldPath is required for %s", p.kind())
		}
	case combineFromComposite, combineToComposite:
		if p.Combine == nil || p.Combine.Strategy != "string" || p.Combine.String == nil || len(p.Combine.Variables) == 0 {
			return fmt.Errorf("combine with strategy string, a format and variables is required for %s", p.kind())
		}
		if p.ToFieldPath == "" {
			return fmt.Errorf("toFieldPath is required for %s", p.kind())
		}
	case patchSet:
		if p.PatchSetName == "" {
			return fmt.Errorf("patchSetName is required for %s", p.kind())
		}
	default:
		return fmt.Errorf("cannot apply patches of type %q", p.Type)
	}
	if p.Policy != nil && p.Policy.FromFieldPath != required && p.Policy.FromFieldPath != "Optional" {
		return fmt.Errorf("policy.fromFieldPath is %q, want Required or Optional", p.Policy.FromFieldPath)
	}
	return nil
}
