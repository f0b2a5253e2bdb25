package constructor

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"regexp"

	"go.yaml.in/yaml/v3"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
)

// A document has a list of components, or the fields of a single one.
type document struct {
	Single     component   `yaml:",inline"`
	Components []component `yaml:"components"`
}

type component struct {
	Name                string      `yaml:"name"`
	Version             string      `yaml:"version"`
	Provider            provider    `yaml:"provider"`
	Labels              []label     `yaml:"labels"`
	Resources           []element   `yaml:"resources"`
	Sources             []element   `yaml:"sources"`
	ComponentReferences []reference `yaml:"componentReferences"`
	References          []reference `yaml:"references"`
}

// An element is a resource or a source. Its JSON form is that of the descriptor.
type element struct {
	Access        ocm.Access        `json:"access"                  yaml:"access"`
	Digest        map[string]string `json:"digest,omitempty"        yaml:"digest"`
	ExtraIdentity map[string]string `json:"extraIdentity,omitempty" yaml:"extraIdentity"`
	Input         *input            `json:"-"                       yaml:"input"`
	Labels        []label           `json:"labels,omitempty"        yaml:"labels"`
	Name          string            `json:"name"                    yaml:"name"`
	Relation      string            `json:"relation,omitempty"      yaml:"relation"`
	SourceRefs    *value            `json:"srcRefs,omitempty"       yaml:"srcRefs"`
	Type          string            `json:"type"                    yaml:"type"`
	Version       string            `json:"version"                 yaml:"version"`

	// OCM has read these options both inline and under their own key.
	Inline  elementOptions `json:"-" yaml:",inline"`
	Options elementOptions `json:"-" yaml:"options"`
}

type elementOptions struct {
	SkipDigestGeneration bool `yaml:"skipDigestGeneration"`
}

type reference struct {
	ComponentName string            `json:"componentName"           yaml:"componentName"`
	ExtraIdentity map[string]string `json:"extraIdentity,omitempty" yaml:"extraIdentity"`
	Labels        []label           `json:"labels,omitempty"        yaml:"labels"`
	Name          string            `json:"name"                    yaml:"name"`
	Version       string            `json:"version"                 yaml:"version"`
}

type label struct {
	Merge   *value `json:"merge,omitempty"   yaml:"merge"`
	Name    string `json:"name"              yaml:"name"`
	Signing bool   `json:"signing,omitempty" yaml:"signing"`
	Value   *value `json:"value"             yaml:"value"`
	Version string `json:"version,omitempty" yaml:"version"`
}

// A value is arbitrary YAML as JSON.
type value struct{ json.RawMessage }

func (v *value) UnmarshalYAML(node *yaml.Node) (err error) {
	keepText(node)
	var decoded any
	if err := node.Decode(&decoded); err != nil {
		return err
	}
	v.RawMessage, err = json.Marshal(decoded)
	return err
}

// keepText makes strings of dates and numeric keys, which JSON cannot represent.
func keepText(node *yaml.Node) {
	if node.Tag == "!!timestamp" {
		node.Tag = "!!str"
	}
	for i, child := range node.Content {
		if node.Kind == yaml.MappingNode && i%2 == 0 && child.Tag == "!!int" {
			child.Tag = "!!str"
		}
		keepText(child)
	}
}

// A provider is written as a name or as an object. The descriptor has a string, which
// holds the object as JSON if it has labels.
type provider string

func (p *provider) UnmarshalYAML(node *yaml.Node) error {
	var object struct {
		Name   string  `json:"name"   yaml:"name"`
		Labels []label `json:"labels" yaml:"labels"`
	}
	if node.Kind == yaml.ScalarNode {
		object.Name = node.Value
	} else if node.Decode(&object) != nil || object.Name == "" {
		return fmt.Errorf("line %d: provider needs a name", node.Line)
	}
	*p = provider(object.Name)
	if len(object.Labels) == 0 {
		return nil
	}
	text, err := json.Marshal(object)
	*p = provider(text)
	return err
}

var (
	variablePattern     = regexp.MustCompile(`\$\{\w+\}`)
	unknownFieldPattern = regexp.MustCompile(`field (.+) not found in type constructor\.(\w+)`)
)

func parse(text []byte, variables map[string]string) (components []component, _ error) {
	text = variablePattern.ReplaceAllFunc(text, func(match []byte) []byte {
		if replacement, ok := variables[string(match[2:len(match)-1])]; ok {
			return []byte(replacement)
		}
		return match
	})
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	decoder.KnownFields(true)
	for {
		var d *document
		switch err := decoder.Decode(&d); {
		case errors.Is(err, io.EOF) && len(components) == 0:
			return nil, errors.New("no components: list them under the key components")
		case errors.Is(err, io.EOF):
			return components, nil
		case err != nil:
			return nil, errors.New(unknownFieldPattern.ReplaceAllString(err.Error(), `unknown or unsupported field "$1"`))
		case d == nil:
		case d.Components == nil:
			components = append(components, d.Single)
		case !reflect.ValueOf(d.Single).IsZero():
			return nil, errors.New("a component's field is outside the components list: check the indentation")
		default:
			components = append(components, d.Components...)
		}
	}
}
