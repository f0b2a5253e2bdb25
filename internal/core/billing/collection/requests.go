package collection

// Requests is a set of the resources whose requests monitoring can lose. OpenCost then
// reports them as zero. GPUs are not among them: a cluster may well request none.
type Requests struct{ CPU, RAM bool }

// Requests returns the resources that the workload requests.
func (s Sample) Requests() Requests {
	return Requests{CPU: s.CPURequest.Value.Sign() > 0, RAM: s.RAMRequest.Value.Sign() > 0}
}

// Any reports whether the set is not empty.
func (r Requests) Any() bool { return r.CPU || r.RAM }

// Or returns the union.
func (r Requests) Or(o Requests) Requests { return Requests{CPU: r.CPU || o.CPU, RAM: r.RAM || o.RAM} }

// And returns the intersection.
func (r Requests) And(o Requests) Requests { return Requests{CPU: r.CPU && o.CPU, RAM: r.RAM && o.RAM} }

// Not returns the complement.
func (r Requests) Not() Requests { return Requests{CPU: !r.CPU, RAM: !r.RAM} }
