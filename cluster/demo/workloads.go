package demo

import (
	"fmt"
	"hash/crc32"
	"math"
	"time"

	"github.com/provider-finops/provider-finops/cluster/replay"
)

// A workload is a simulated controller with one container.
type workload struct {
	kind, name string
	suffix     string // Appended to the plan's namespace.
	firstDay   int    // Days since the start of the billed month.

	cores, gpus, volumeGiB float64 // Requested.
	gibPerCore             float64 // Memory.
	trafficPerCore         float64 // GiB sent per core hour.

	// load returns the used part of the request, or 0 if the workload is not running.
	load func(day, hour int) float64
}

// service is busiest on working afternoons.
func service(name string, cores float64) workload {
	return workload{kind: "deployment", name: name, cores: cores, gibPerCore: 2, trafficPerCore: 0.5, load: func(day, hour int) float64 {
		load := 0.8 - 0.45*math.Cos(float64(hour-2)*math.Pi/12)
		if isWeekend(day) {
			return 0.6 * load
		}
		return load
	}}
}

func database(name string, cores, volumeGiB float64) workload {
	return workload{kind: "statefulset", name: name, cores: cores, volumeGiB: volumeGiB, gibPerCore: 4, trafficPerCore: 0.05, load: func(int, int) float64 {
		return 0.6
	}}
}

// nightly runs for four hours on working days.
func nightly(name string, cores float64) workload {
	return workload{kind: "job", name: name, cores: cores, gibPerCore: 2, trafficPerCore: 0.1, load: func(day, hour int) float64 {
		if isWeekend(day) || hour >= 4 {
			return 0
		}
		return 0.9
	}}
}

// training runs for 14 hours on working days.
func training(name string, gpus float64) workload {
	return workload{kind: "job", name: name, cores: 4 * gpus, gpus: gpus, gibPerCore: 8, trafficPerCore: 0.02, load: func(day, hour int) float64 {
		if isWeekend(day) || hour < 6 || hour >= 20 {
			return 0
		}
		return 0.8
	}}
}

func (w workload) in(suffix string) workload {
	w.suffix = suffix
	return w
}

func (w workload) from(day int) workload {
	w.firstDay = day
	return w
}

// isWeekend uses the weekdays of 2027 in every year, so that the amounts stay the same.
func isWeekend(day int) bool { return day%7 == 1 || day%7 == 2 }

// containers returns the simulated usage of the hour that begins at since, counted from
// the start of the billed month.
func containers(since time.Duration) []replay.Container {
	if since < 0 {
		return nil
	}
	days := int(since / day)
	hour := int(since % day / time.Hour)
	running := append(unbilled.containers(days, hour), pooled.containers(days, hour)...)
	for _, c := range customers {
		for _, p := range c.Plans {
			running = append(running, p.containers(days, hour)...)
		}
	}
	return running
}

func (p plan) containers(day, hour int) (running []replay.Container) {
	if day < p.From || p.Until != 0 && day >= p.Until {
		return nil
	}
	for _, w := range p.workloads {
		load := w.load(day, hour)
		if load == 0 || day < w.firstDay {
			continue
		}
		// Usage varies by 15% from day to day, and grows by 0.3% a day.
		variation := float64(crc32.ChecksumIEEE(fmt.Append(nil, p.Namespace, w.name, day))%301)/1000 - 0.15
		cores := w.cores * load * (1 + variation + 0.003*float64(day))
		ram := w.cores * w.gibPerCore
		running = append(running, replay.Container{
			Namespace: p.Namespace + w.suffix, Pod: w.name + "-0", Name: "main", ControllerKind: w.kind, Controller: w.name,
			Cores: cores, RequestedCores: w.cores, RAMGiB: ram * (0.6 + 0.2*load), RequestedRAMGiB: ram,
			GPUs: w.gpus, VolumeGiB: w.volumeGiB, SentGiB: cores * w.trafficPerCore, ReceivedGiB: cores * w.trafficPerCore / 4,
		})
	}
	return running
}
