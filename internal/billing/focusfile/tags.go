package focusfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
)

// keyPrefixes are what vendors put before the keys of their customers' tags.
var keyPrefixes = []string{"user:", "user_", "resourceTags/", "resourceTags/user:", "resourceTags/user_"}

type tag struct{ key, value string }

// A tagParser reuses its buffers between rows.
type tagParser struct {
	decoder jsontext.Decoder
	input   bytes.Buffer
	tags    []tag
}

// parse accepts an object, with or without its braces, and a list of keys and values. The result
// is valid until the next call. Errors do not quote the text, because tags can hold anything.
func (p *tagParser) parse(text string) ([]tag, error) {
	p.tags = p.tags[:0]
	var err error
	switch {
	case text == "":
	case text[0] == '[':
		err = p.parseList(text)
	case text[0] == '"':
		err = p.parseObject("{" + text + "}")
	default:
		err = p.parseObject(text)
	}
	if err != nil {
		return nil, errors.New(`the tags are not a JSON object such as {"namespace": "acme"}`)
	}
	return p.tags, nil
}

func (p *tagParser) parseList(text string) error {
	var list []struct {
		Key   string `json:"key,case:ignore"`
		Value string `json:"value,case:ignore"`
	}
	err := json.Unmarshal([]byte(text), &list, jsontext.AllowInvalidUTF8(true))
	for _, t := range list {
		p.add(t.Key, t.Value)
	}
	return err
}

func (p *tagParser) parseObject(text string) error {
	p.input.Reset()
	p.input.WriteString(text)
	d := &p.decoder
	d.Reset(&p.input, jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
	if open, err := d.ReadToken(); err != nil || open.Kind() != '{' {
		return errors.New("no object")
	}
	for d.PeekKind() != '}' {
		key, err := p.readScalar()
		if err != nil {
			return err
		}
		value, err := p.readScalar()
		if err != nil {
			return err
		}
		p.add(key, value)
	}
	if _, err := d.ReadToken(); err != nil {
		return err
	}
	if _, err := d.ReadToken(); !errors.Is(err, io.EOF) {
		return fmt.Errorf("text after offset %d", d.InputOffset())
	}
	return nil
}

// readScalar returns "" for null, an object and an array.
func (p *tagParser) readScalar() (string, error) {
	if kind := p.decoder.PeekKind(); kind == '{' || kind == '[' || kind == 'n' {
		return "", p.decoder.SkipValue()
	}
	token, err := p.decoder.ReadToken()
	if err != nil {
		return "", err
	}
	return token.String(), nil
}

func (p *tagParser) add(key, value string) {
	if value = strings.TrimSpace(value); value != "" {
		p.tags = append(p.tags, tag{key: strings.TrimSpace(key), value: value})
	}
}

// lookUp returns the value of the tag whose key is closest to the wanted one. The result does not
// depend on the order of the tags.
func lookUp(tags []tag, wanted string) string {
	wanted = strings.TrimSpace(wanted)
	var best tag
	bestMatch := noMatch
	for _, t := range tags {
		m := matchKey(t.key, wanted)
		if m > bestMatch || m == bestMatch && m != noMatch && t.key < best.key {
			best = t
			bestMatch = m
		}
	}
	return best.value
}

// How well a key matches, from worst to best.
const (
	noMatch = iota
	withPrefix
	inOtherCase
	exactly
)

func matchKey(key, wanted string) int {
	extra := len(key) - len(wanted)
	switch {
	case key == wanted:
		return exactly
	case strings.EqualFold(key, wanted):
		return inOtherCase
	case extra <= 0 || !strings.EqualFold(key[extra:], wanted):
		return noMatch
	}
	for _, prefix := range keyPrefixes {
		if strings.EqualFold(key[:extra], prefix) {
			return withPrefix
		}
	}
	return noMatch
}
