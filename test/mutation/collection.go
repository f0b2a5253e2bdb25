package main

// collectionMutants covers input parsing and the rules for finalizing an hour's usage
// records (allocations). The settle delay is the wait for late data after an hour
// ends. The boundary is the hour before which all allocations are final.
func collectionMutants() []mutant {
	return []mutant{
		{
			name: "the settle delay is ignored",
			file: collectionDir + "/plan.go",
			old:  "!now.Before(h.Add(hour.Length+l.SettleDelay))",
			new:  "!now.Before(h.Add(hour.Length))",
			pkg:  collectionDir,
		},
		{
			name: "the current hour's allocations are finalized",
			file: collectionDir + "/plan.go",
			old:  "return h.Before(pinned) && !now",
			new:  "return !h.After(pinned) && !now",
			pkg:  collectionDir,
		},
		{
			name: "usage is finalized at zero when nothing was collected",
			file: collectionDir + "/boundary.go",
			old:  "case !in.Measured || in.Ledger.LastCollected.IsZero():",
			new:  "case !in.Measured && in.Ledger.LastCollected.IsZero():",
			pkg:  collectionDir,
		},
		{
			name: "the boundary hour is finalized",
			file: collectionDir + "/boundary.go",
			old:  "return b.unbounded || h.Before(b.at)",
			new:  "return b.unbounded || !h.After(b.at)",
			pkg:  collectionDir,
		},
		{
			name: "the status code in the response body is ignored",
			file: opencostDir + "/decode.go",
			old:  "if code := string(value); code != fmt.Sprint(http.StatusOK) {",
			new:  "if code := string(value); code != fmt.Sprint(http.StatusOK) && code == \"\" {",
			pkg:  opencostDir,
		},
		{
			name: "a response with the wrong window end is accepted",
			file: opencostDir + "/allocation.go",
			old:  "if !q.timeEquals(q.Start, i.windowStart) || !q.timeEquals(q.End, i.windowEnd) {",
			new:  "if !q.timeEquals(q.Start, i.windowStart) {",
			pkg:  opencostDir,
		},
		{
			name: "data after the JSON document is ignored",
			file: opencostDir + "/decode.go",
			old:  "\tswitch _, err := d.ReadToken(); {\n",
			new:  "\tswitch err := error(io.EOF); {\n",
			pkg:  opencostDir,
		},
		{
			name: "a future hour is collected",
			file: hourDir + "/hour.go",
			old:  "if pinned.After(now.Add(maxLead)) {",
			new:  "if pinned.After(now.Add(maxLead + Length)) {",
			pkg:  hourDir,
		},
		{
			name: "local time is read as UTC",
			file: hourDir + "/hour.go",
			old:  "return t.UTC().Truncate(Length)",
			new:  "return time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), 0, 0, 0, time.UTC)",
			pkg:  hourDir,
		},
		{
			name: "half a micro in a rate is rounded down",
			file: pricingDir + "/rate.go",
			old:  "rest[0] >= '5'",
			new:  "rest[0] > '5'",
			pkg:  pricingDir,
		},
		{
			name: "an hour without usage counts as measured",
			file: collectionDir + "/plan.go",
			old:  "result.Items > 0 && !result.NoUsage",
			new:  "result.Items > 0",
			pkg:  allocationDir,
			run:  "Outage",
		},
	}
}
