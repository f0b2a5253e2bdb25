package opencost

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"net/http"
	"strings"

	"github.com/go-json-experiment/json/jsontext"
)

// A decoder reads one response. It uses jsontext, which unlike encoding/json's
// tokenizer rejects duplicate names, invalid UTF-8 and truncated documents.
//
// jsontext's duplicate check is disabled because it retains every item key, which
// would dominate a run's memory. Duplicates are detected by hash instead: item
// keys here, and names within an item by reader.
type decoder struct {
	*jsontext.Decoder

	query *preparedQuery
	each  func(Allocation) bool
	items reader

	seed maphash.Seed
	seen map[uint64]struct{} // Hashes of the keys that passed the filter.

	stopped bool // The callback returned false.
}

// decode calls each for every item. It returns nil only if the response is complete
// and valid, or if each returned false.
func decode(b *body, q Query, each func(Allocation) bool) *ResponseError {
	seed := maphash.MakeSeed()
	d := &decoder{
		Decoder: jsontext.NewDecoder(b, jsontext.AllowDuplicateNames(true)),
		query:   prepareQuery(q),
		each:    each,
		items:   reader{seed: seed},
		seed:    seed,
		seen:    map[uint64]struct{}{},
	}
	b.consumed = d.InputOffset

	err := d.envelope()
	if err == nil || d.stopped {
		return nil
	}
	if b.err != nil {
		// The read error is the root cause of the decoding error.
		err = b.err
	}

	if responseErr := (*ResponseError)(nil); errors.As(err, &responseErr) {
		responseErr.Offset = d.InputOffset()
		return responseErr
	}
	return &ResponseError{Kind: ErrMalformed, Detail: syntaxMessage(err), Offset: d.InputOffset(), Cause: b.err}
}

// envelope reads the top-level object. Its data is an array of sets, one per time
// window, and a set maps the name of each workload to an item with its usage:
//
//	{"code": 200, "data": [{"shop/web-1/app": {...}}]}
//
// Members can come in any order, so missing ones are detected only at the end.
func (d *decoder) envelope() error {
	if err := d.enter('{', "the response"); err != nil {
		return err
	}

	var hasCode, hasData bool
	for d.PeekKind() != '}' {
		name, err := d.ReadToken()
		if err != nil {
			return err
		}

		switch member := name.String(); {
		case member == "code" && !hasCode:
			hasCode = true
			err = d.code()
		case member == "data" && !hasData:
			hasData = true
			err = d.data()
		case member == "code" || member == "data":
			err = fmt.Errorf("it has %q twice", member)
		default:
			err = d.SkipValue()
		}
		if err != nil {
			return err
		}
		if d.stopped {
			return nil
		}
	}
	if _, err := d.ReadToken(); err != nil {
		return err
	}

	switch _, err := d.ReadToken(); {
	case err == nil:
		return errors.New("unexpected data after the document")
	case err != io.EOF: //nolint:errorlint // Only io.EOF itself is a clean end.
		return fmt.Errorf("unexpected data after the document: %w", err)
	case !hasCode:
		return &ResponseError{Kind: ErrCode, Detail: "missing field code"}
	case !hasData:
		return &ResponseError{Kind: ErrShape, Detail: "missing field data"}
	}
	return nil
}

func (d *decoder) code() error {
	value, err := d.ReadValue()
	if err != nil {
		return err
	}
	if code := string(value); code != fmt.Sprint(http.StatusOK) {
		return &ResponseError{Kind: ErrCode, Detail: "code " + abbreviate(code)}
	}
	return nil
}

// data reads the array of sets. OpenCost encodes an empty result as null, [],
// [null] or [{}].
func (d *decoder) data() error {
	if d.PeekKind() == 'n' {
		return d.SkipValue()
	}
	if err := d.enter('[', "data"); err != nil {
		return err
	}

	for sets := 0; d.PeekKind() != ']'; sets++ {
		if sets > 0 && d.PeekKind() != 0 {
			return &ResponseError{Kind: ErrShape, Detail: "multiple allocation sets"}
		}
		if err := d.set(); err != nil {
			return err
		}
		if d.stopped {
			return nil
		}
	}
	_, err := d.ReadToken()
	return err
}

func (d *decoder) set() error {
	if d.PeekKind() == 'n' {
		return d.SkipValue()
	}
	if err := d.enter('{', "a set"); err != nil {
		return err
	}

	for d.PeekKind() != '}' {
		key, err := d.ReadToken()
		if err != nil {
			return err
		}

		name := key.String()
		allocation, err := d.item(name)
		if err != nil {
			return err
		}
		if !d.wants(allocation) {
			if d.query.OnFiltered != nil {
				d.query.OnFiltered(allocation.Namespace)
			}
			continue
		}
		if !d.markSeen(name) {
			return fmt.Errorf("duplicate item %q", abbreviate(name))
		}
		if !d.each(allocation) {
			d.stopped = true
			return nil
		}
	}
	_, err := d.ReadToken()
	return err
}

// wants reports whether a passes the namespace filter. An item without a namespace
// matches "__unallocated__".
func (d *decoder) wants(a Allocation) bool {
	if d.query.wanted == nil {
		return true
	}
	_, ok := d.query.wanted[cmp.Or(a.Namespace, unallocated)]
	return ok
}

// markSeen records key and reports whether it is new. About one in a billion
// responses of the maximum size has a hash collision and is rejected. The retry
// uses a different seed.
func (d *decoder) markSeen(key string) bool {
	hash := maphash.String(d.seed, key)
	_, duplicate := d.seen[hash]
	d.seen[hash] = struct{}{}
	return !duplicate
}

// item reads and validates the value that follows key.
func (d *decoder) item(key string) (Allocation, error) {
	value, err := d.ReadValue()
	if err != nil {
		return Allocation{}, err
	}

	i := item{idle: d.query.IncludeIdle && key == idleKey}
	d.items.reset(value)
	err = i.read(&d.items)
	if d.items.duplicate {
		// Rule out a hash collision with jsontext's exact duplicate check.
		if err := jsontext.NewDecoder(bytes.NewReader(value)).SkipValue(); err != nil {
			return Allocation{}, err
		}
	}
	if err != nil {
		return Allocation{}, &ResponseError{Kind: ErrItem, Detail: fmt.Sprintf("item %q: %s", abbreviate(key), err)}
	}
	return i.allocation(key, d.query)
}

// enter reads the opening of an object or array.
func (d *decoder) enter(kind jsontext.Kind, what string) error {
	got := d.PeekKind()
	if got != kind && got != 0 {
		return &ResponseError{Kind: ErrShape, Detail: fmt.Sprintf("%s begins with %s", what, got)}
	}

	_, err := d.ReadToken() // Returns the error if PeekKind failed.
	if err == io.EOF {      //nolint:errorlint // As above.
		return errors.New("it is empty")
	}
	return err
}

// syntaxMessage returns the message of a jsontext error without its prefix and position.
func syntaxMessage(err error) string {
	if syntactic := (*jsontext.SyntacticError)(nil); errors.As(err, &syntactic) && syntactic.Err != nil {
		err = syntactic.Err
	}
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return "it is truncated"
	}
	return abbreviate(err.Error())
}

// abbreviate truncates untrusted text for use in an error.
func abbreviate(text string) string {
	const limit = 200
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit], "") + "…"
}
