package replay

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"
)

// A setItem is one entry of an allocation set, OpenCost's result for one hour. It
// holds the raw JSON and the fields needed to filter it.
type setItem struct {
	Key  string          `json:"-"`
	Text json.RawMessage `json:"-"`

	Properties map[string]any `json:"properties"`
	Start      time.Time      `json:"start"`
	End        time.Time      `json:"end"`
}

// eachItem decodes the output of write item by item, in constant memory.
func eachItem(write func(io.Writer) error, each func(setItem) error) error {
	from, to := io.Pipe()
	defer from.Close() //nolint:errcheck // Only unblocks the writer.
	go func() { to.CloseWithError(write(to)) }()

	d := json.NewDecoder(from)
	if _, err := d.Token(); err != nil {
		return fmt.Errorf("cannot decode the allocation set: %w", err)
	}
	for d.More() {
		key, err := d.Token()
		if err != nil {
			return fmt.Errorf("cannot decode the allocation set: %w", err)
		}
		item := setItem{Key: fmt.Sprint(key)}
		if err := d.Decode(&item.Text); err != nil {
			return fmt.Errorf("cannot decode item %q: %w", item.Key, err)
		}
		if err := json.Unmarshal(item.Text, &item); err != nil {
			return fmt.Errorf("cannot decode item %q: %w", item.Key, err)
		}
		if err := each(item); err != nil {
			return err
		}
	}
	_, err := d.Token()
	return err
}

// writeMatching writes the items that match f, unchanged.
func (f filter) writeMatching(w io.Writer, write func(io.Writer) error) error {
	separator := "{"
	err := eachItem(write, func(item setItem) error {
		if !f.matches(item.Properties) {
			return nil
		}
		key, err := encodeString(item.Key)
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(w, "%s%s:%s", separator, key, item.Text)
		separator = ","
		return err
	})
	if err != nil {
		return err
	}
	end := "}"
	if separator == "{" {
		end = "{}" // No item matched.
	}
	_, err = io.WriteString(w, end)
	return err
}

// writeNamespaces writes the namespaces of the matching items with their time
// ranges. It omits quantities, because averages over different periods cannot be
// summed.
func (f filter) writeNamespaces(w io.Writer, hour time.Time, write func(io.Writer) error) error {
	type item struct {
		Name       string            `json:"name"`
		Properties map[string]string `json:"properties"`
		Window     struct {
			Start time.Time `json:"start"`
			End   time.Time `json:"end"`
		} `json:"window"`
		Start   time.Time `json:"start"`
		End     time.Time `json:"end"`
		Minutes float64   `json:"minutes"`
	}
	set := map[string]*item{}
	err := eachItem(write, func(i setItem) error {
		if !f.matches(i.Properties) {
			return nil
		}
		name, _ := i.Properties["namespace"].(string)
		name = cmp.Or(name, "__unallocated__")
		sum, known := set[name]
		if !known {
			sum = &item{Name: name, Properties: map[string]string{"namespace": name}, Start: i.Start, End: i.End}
			sum.Window.Start = hour
			sum.Window.End = hour.Add(time.Hour)
			set[name] = sum
		}
		if i.Start.Before(sum.Start) {
			sum.Start = i.Start
		}
		if i.End.After(sum.End) {
			sum.End = i.End
		}
		sum.Minutes = sum.End.Sub(sum.Start).Minutes()
		return nil
	})
	if err != nil {
		return err
	}

	separator := ""
	if _, err := io.WriteString(w, "{"); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(set)) {
		key, err := encodeString(name)
		if err != nil {
			return err
		}
		value, err := json.Marshal(set[name])
		if err != nil {
			return fmt.Errorf("cannot write namespace %q: %w", name, err)
		}
		if _, err := fmt.Fprintf(w, "%s%s:%s", separator, key, value); err != nil {
			return err
		}
		separator = ","
	}
	_, err = io.WriteString(w, "}")
	return err
}

// encodeString encodes s as JSON without HTML escaping, like OpenCost.
func encodeString(s string) ([]byte, error) {
	var out bytes.Buffer
	e := json.NewEncoder(&out)
	e.SetEscapeHTML(false)
	if err := e.Encode(s); err != nil {
		return nil, fmt.Errorf("cannot write %q: %w", s, err)
	}
	return bytes.TrimSuffix(out.Bytes(), []byte("\n")), nil
}
