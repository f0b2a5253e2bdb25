package billing

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"iter"
)

// A streamer writes itself piece by piece, to limit the memory of a large result.
type streamer interface {
	streamJSON(w io.Writer) error
	streamYAML(w io.Writer) error
}

// A listDocument is an object with the fields of head and a list named "items".
type listDocument[T any] struct {
	head  any
	items iter.Seq[T]
}

// streamJSON writes one item per line.
func (d listDocument[T]) streamJSON(w io.Writer) error {
	head, err := json.MarshalIndent(d.head, "", "  ")
	if err != nil {
		return err
	}
	fmt.Fprintf(w, "%s,\n  \"items\": [", bytes.TrimSuffix(head, []byte("\n}")))
	separator := ""
	end := "]\n}"
	for item := range d.items {
		text, err := json.Marshal(item)
		if err != nil {
			return err
		}
		fmt.Fprintf(w, "%s\n    %s", separator, text)
		separator = ","
		end = "\n  ]\n}"
	}
	fmt.Fprintln(w, end)
	return nil
}

func (d listDocument[T]) streamYAML(w io.Writer) error {
	if err := writeYAML(w, d.head); err != nil {
		return err
	}
	start := "items:\n"
	end := "items: []\n"
	for item := range d.items {
		fmt.Fprint(w, start)
		if err := writeYAML(w, []T{item}); err != nil {
			return err
		}
		start = ""
		end = ""
	}
	fmt.Fprint(w, end)
	return nil
}
