package collection

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// TestMeasure checks how a usage record from OpenCost is normalized for storage,
// and that every correction is counted.
func TestMeasure(t *testing.T) {
	minute := func(n int) time.Time { return at(10).Add(time.Duration(n) * time.Minute) }
	web := Workload{Name: "shop/web/app", Namespace: "shop", Pod: "web", Container: "app"}

	type want struct {
		measurement Measurement
		corrections Corrections
	}

	cases := map[string]struct {
		reason string
		sample Sample
		want   want
	}{
		"Valid": {
			reason: "A valid sample is unchanged.",
			sample: Sample{
				Workload: web, Start: minute(10), End: minute(15), Minutes: number("5"), CPUCores: number("0.17558"), RAMBytes: number("56406708.63636"),
				PVByteHours: number("1"), SentBytes: number("2"), RecvBytes: number("3"),
			},
			want: want{measurement: Measurement{
				Workload: web, Start: minute(10), End: minute(15), Minutes: number("5"), CPUCores: number("0.17558"), RAMBytes: number("56406708.63636"),
				PVByteHours: number("1"), SentBytes: number("2"), RecvBytes: number("3"),
			}},
		},
		"Negative": {
			reason: "Negative quantities are clamped to zero and counted.",
			sample: Sample{Workload: web, Start: minute(0), End: minute(60), Minutes: number("-2.45"), CPUCores: number("-1"), SentBytes: number("7")},
			want: want{
				measurement: Measurement{Workload: web, Start: minute(0), End: minute(60), SentBytes: number("7")},
				corrections: Corrections{Negative: 2},
			},
		},
		"Backwards": {
			reason: "A reversed interval (opencost#4057) becomes empty.",
			sample: Sample{Workload: web, Start: minute(60), End: minute(0), CPUCores: number("1")},
			want: want{
				measurement: Measurement{Workload: web, Start: minute(60), End: minute(60), CPUCores: number("1")},
				corrections: Corrections{Clipped: 1, Mismeasured: MismeasuredRows{NoMemory: 1}, FirstMismeasured: [...]string{NoMemory: web.Name}},
			},
		},
		"ShortJob": {
			reason: "OpenCost reports no CPU for a pod that it sampled once.",
			sample: Sample{Workload: web, Start: minute(1), End: minute(2), RAMBytes: number("823296")},
			want: want{
				measurement: Measurement{Workload: web, Start: minute(1), End: minute(2), RAMBytes: number("823296")},
				corrections: Corrections{Mismeasured: MismeasuredRows{NoCPU: 1}, FirstMismeasured: [...]string{NoCPU: web.Name, NoMemory: ""}},
			},
		},
		"LongerThanTheHour": {
			reason: "The interval is clipped to the hour.",
			sample: Sample{Workload: web, Start: minute(-30), End: minute(90)},
			want: want{
				measurement: Measurement{Workload: web, Start: minute(0), End: minute(60)},
				corrections: Corrections{Clipped: 1},
			},
		},
		"InAnotherHour": {
			reason: "An interval outside the hour becomes empty.",
			sample: Sample{Workload: web, Start: minute(90), End: minute(95)},
			want: want{
				measurement: Measurement{Workload: web, Start: minute(60), End: minute(60)},
				corrections: Corrections{Clipped: 1},
			},
		},
		"NoTime": {
			reason: "OpenCost reports an unknown time as the zero time.",
			sample: Sample{Workload: web},
			want: want{
				measurement: Measurement{Workload: web, Start: minute(0), End: minute(0)},
				corrections: Corrections{Clipped: 1},
			},
		},
		"UnusedGPU": {
			reason: "An idle GPU is counted, because it may be unmonitored.",
			sample: Sample{Workload: web, Start: minute(0), End: minute(60), GPUs: number("1")},
			want: want{
				measurement: Measurement{Workload: web, Start: minute(0), End: minute(60), GPUs: number("1")},
				corrections: Corrections{IdleGPUs: 1, FirstIdleGPU: web.Name},
			},
		},
		"NegativeGPUCountAndUsage": {
			reason: "Two negative values must not multiply to positive usage.",
			sample: Sample{Workload: web, Start: minute(0), End: minute(60), GPUs: number("-2"), GPUUsage: number("-0.5")},
			want: want{
				measurement: Measurement{Workload: web, Start: minute(0), End: minute(60)},
				corrections: Corrections{Negative: 2},
			},
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			m, c := Measure(tc.sample, at(10))
			if diff := cmp.Diff(tc.want, want{m, c}, cmp.AllowUnexported(want{})); diff != "" {
				t.Errorf("%s\nMeasure(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestGPUsUsed(t *testing.T) {
	cases := map[string]struct {
		reason            string
		average, reserved string
		want              string
	}{
		"EightReservedTwoUsed": {reason: "Eight GPUs at 25% are charged as two.", average: "0.25", reserved: "8", want: "2"},
		"OneHalfUsed":          {reason: "A value recorded from OpenCost: one GPU at 52.501%.", average: "0.52501", reserved: "1", want: "0.52501"},
		"AllUsed":              {reason: "An average of 1 means that all devices are fully used.", average: "1", reserved: "4", want: "4"},
		"MoreThanOne":          {reason: "An average above 1 is a device count.", average: "2", reserved: "8", want: "2"},
		"Idle":                 {reason: "Idle GPUs have no usage.", average: "0", reserved: "8", want: "0"},
		"NoneReserved":         {reason: "Utilization without reserved devices gives no usage.", average: "0.5", reserved: "0", want: "0"},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := GPUsUsed(number(tc.average), number(tc.reserved)).String()
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nGPUsUsed(%s, %s): -want, +got:\n%s", tc.reason, tc.average, tc.reserved, diff)
			}
		})
	}
}

func number(text string) decimal.Decimal {
	d, err := decimal.Parse(text)
	if err != nil {
		panic(err)
	}
	return d
}
