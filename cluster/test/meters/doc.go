// Package meters compares the bill of the example CPU meter with the kernel's counters on a real node.
package meters
