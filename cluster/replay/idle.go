package replay

import (
	"bytes"
	"fmt"
	"io"
	"time"
)

// idleItem has the idle costs that OpenCost reported for the recorded hour 10.
const idleItem = `"__idle__":{"name":"__idle__","properties":{"cluster":"cluster-one"},"window":{"start":%[1]q,"end":%[2]q},` +
	`"start":%[1]q,"end":%[2]q,"minutes":60,"cpuCost":0.48252,"gpuCost":0.95,"ramCost":0.41147,"totalCost":1.844}`

// writeWithIdle writes the set of an hour with an idle item. Like OpenCost, it adds none
// to an empty set.
func writeWithIdle(w io.Writer, hour time.Time, write func(io.Writer) error) error {
	var set bytes.Buffer
	if err := write(&set); err != nil {
		return err
	}
	if items := set.Bytes()[1:]; len(items) > len("}") {
		_, err := fmt.Fprintf(w, "{"+idleItem+",%[3]s", hour.Format(time.RFC3339), hour.Add(time.Hour).Format(time.RFC3339), items)
		return err
	}
	_, err := set.WriteTo(w)
	return err
}
