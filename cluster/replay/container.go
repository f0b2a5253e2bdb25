package replay

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"time"
)

const gibibyte = 1 << 30

// OpenCost's default prices per unit and hour, which the recorded server used.
const (
	corePrice   = 0.031611
	ramPrice    = 0.004237
	gpuPrice    = 0.95
	volumePrice = 0.04 / 730
	egressPrice = 0.01 // Per GiB between zones.
)

// A Container is the simulated usage of a container that ran for a whole hour.
type Container struct {
	Namespace, Pod, Name       string
	ControllerKind, Controller string // The kind is in lower case.

	Cores, RequestedCores   float64
	RAMGiB, RequestedRAMGiB float64
	GPUs, VolumeGiB         float64
	SentGiB, ReceivedGiB    float64
}

// withContainers returns a function that appends the containers to the non-empty set
// that write writes.
func withContainers(write func(io.Writer) error, hour time.Time, containers []Container) func(io.Writer) error {
	return func(w io.Writer) error {
		var set bytes.Buffer
		if err := write(&set); err != nil {
			return err
		}
		set.Truncate(set.Len() - len("}"))
		for _, c := range containers {
			item := c.item(hour)
			member, err := json.Marshal(map[string]containerItem{item.Name: item})
			if err != nil {
				return fmt.Errorf("cannot write container %q: %w", item.Name, err)
			}
			set.WriteByte(',')
			set.Write(member[len("{") : len(member)-len("}")])
		}
		set.WriteByte('}')
		_, err := set.WriteTo(w)
		return err
	}
}

type span struct {
	Start time.Time `json:"start"`
	End   time.Time `json:"end"`
}

// A containerItem has the members of an allocation that the provider reads.
type containerItem struct {
	span

	Name       string            `json:"name"`
	Properties map[string]string `json:"properties"`
	Window     span              `json:"window"`
	Minutes    float64           `json:"minutes"`

	CPUUsage    float64 `json:"cpuCoreUsageAverage"`
	CPURequest  float64 `json:"cpuCoreRequestAverage"`
	RAMUsage    float64 `json:"ramByteUsageAverage"`
	RAMRequest  float64 `json:"ramByteRequestAverage"`
	GPUs        float64 `json:"gpuCount"`
	GPUUsage    float64 `json:"gpuUsageAverage"`
	PVByteHours float64 `json:"pvByteHours"`
	Sent        float64 `json:"networkTransferBytes"`
	Received    float64 `json:"networkReceiveBytes"`

	CPUCost     float64 `json:"cpuCost"`
	RAMCost     float64 `json:"ramCost"`
	GPUCost     float64 `json:"gpuCost"`
	PVCost      float64 `json:"pvCost"`
	NetworkCost float64 `json:"networkCost"`
	TotalCost   float64 `json:"totalCost"`
}

// item prices the larger of usage and request, as OpenCost does.
func (c Container) item(hour time.Time) containerItem {
	whole := span{hour, hour.Add(time.Hour)}
	i := containerItem{
		Name: c.Namespace + "/" + c.Pod + "/" + c.Name, Window: whole, span: whole, Minutes: 60,
		Properties: map[string]string{
			"namespace": c.Namespace, "pod": c.Pod, "container": c.Name, "controller": c.Controller, "controllerKind": c.ControllerKind,
		},
		CPUUsage: rounded(c.Cores), CPURequest: rounded(c.RequestedCores),
		RAMUsage: inBytes(c.RAMGiB), RAMRequest: inBytes(c.RequestedRAMGiB),
		GPUs: c.GPUs, GPUUsage: c.GPUs, PVByteHours: inBytes(c.VolumeGiB),
		Sent: inBytes(c.SentGiB), Received: inBytes(c.ReceivedGiB),

		CPUCost:     rounded(max(c.Cores, c.RequestedCores) * corePrice),
		RAMCost:     rounded(max(c.RAMGiB, c.RequestedRAMGiB) * ramPrice),
		GPUCost:     rounded(c.GPUs * gpuPrice),
		PVCost:      rounded(c.VolumeGiB * volumePrice),
		NetworkCost: rounded(c.SentGiB * egressPrice),
	}
	i.TotalCost = rounded(i.CPUCost + i.RAMCost + i.GPUCost + i.PVCost + i.NetworkCost)
	return i
}

// rounded rounds to five decimals, like OpenCost.
func rounded(v float64) float64 { return math.Round(v*1e5) / 1e5 }

func inBytes(gib float64) float64 { return math.Round(gib * gibibyte) }
