package opencost

import (
	"bytes"
	"hash/maphash"
	"slices"

	"github.com/go-json-experiment/json/jsontext"
)

// A reader scans one JSON value that jsontext has already validated, so it does no
// syntax checks. It does detect duplicate object names at any depth, including in
// skipped values, because that check is disabled in jsontext.
type reader struct {
	rest []byte // Unread input.

	seed      maphash.Seed
	hashes    []uint64 // A stack of the name hashes of all open objects.
	duplicate bool     // Two names in one object have the same hash.
}

func (r *reader) reset(value []byte) {
	r.rest = value
	r.hashes = r.hashes[:0]
	r.duplicate = false
}

// kind returns the first byte of the next value.
func (r *reader) kind() byte {
	r.skipSeparators()
	return r.rest[0]
}

// skipSeparators skips whitespace, commas and colons.
func (r *reader) skipSeparators() {
	for n, c := range r.rest {
		switch c {
		case ' ', '\t', '\n', '\r', ',', ':':
		default:
			r.rest = r.rest[n:]
			return
		}
	}
}

// An object is the state of a JSON object being read. Null is an empty object.
type object struct {
	open  bool
	names int // The index of its first name in reader.hashes.
}

func (r *reader) object(member string) (object, error) {
	switch r.kind() {
	case '{':
		r.rest = r.rest[1:]
		return object{open: true, names: len(r.hashes)}, nil
	case 'n':
		r.skip()
		return object{}, nil
	default:
		return object{}, &kindError{member, abbreviate(string(r.raw())) + " is not an object"}
	}
}

// more reports whether another member follows. If not, it consumes the closing
// brace and checks for duplicate names.
func (r *reader) more(o object) bool {
	if !o.open {
		return false
	}
	if r.kind() != '}' {
		return true
	}

	r.rest = r.rest[1:]
	names := r.hashes[o.names:]
	slices.Sort(names)
	for n := 1; n < len(names); n++ {
		r.duplicate = r.duplicate || names[n] == names[n-1]
	}
	r.hashes = r.hashes[:o.names]
	return false
}

// name reads the name of a member.
func (r *reader) name() []byte {
	r.skipSeparators()
	name := r.text()
	r.hashes = append(r.hashes, maphash.Bytes(r.seed, name))
	return name
}

// text reads a string and unescapes it.
func (r *reader) text() []byte {
	quoted, escaped := r.quoted()
	if !escaped {
		return quoted[1 : len(quoted)-1]
	}
	text, _ := jsontext.AppendUnquote(nil, quoted)
	return text
}

// quoted reads a string, keeping its quotes and escapes.
func (r *reader) quoted() (quoted []byte, escaped bool) {
	end := 1 + bytes.IndexByte(r.rest[1:], '"')
	if escaped = bytes.IndexByte(r.rest[:end], '\\') >= 0; escaped {
		for end = 1; r.rest[end] != '"'; end++ {
			if r.rest[end] == '\\' {
				end++
			}
		}
	}
	quoted = r.rest[:end+1]
	r.rest = r.rest[end+1:]
	return quoted, escaped
}

// raw reads a value without decoding it.
func (r *reader) raw() []byte {
	r.skipSeparators()
	value := r.rest
	r.skip()
	return value[:len(value)-len(r.rest)]
}

// skip discards the next value.
func (r *reader) skip() {
	switch r.kind() {
	case '{':
		for o, _ := r.object(""); r.more(o); r.skip() {
			r.name()
		}
	case '[':
		for r.rest = r.rest[1:]; r.kind() != ']'; {
			r.skip()
		}
		r.rest = r.rest[1:]
	case '"':
		r.quoted()
	default:
		end := 0
		for end < len(r.rest) && !isDelimiter(r.rest[end]) {
			end++
		}
		r.rest = r.rest[end:]
	}
}

// isDelimiter reports whether c ends a number or literal.
func isDelimiter(c byte) bool {
	switch c {
	case ',', ']', '}', ' ', '\t', '\n', '\r':
		return true
	default:
		return false
	}
}
