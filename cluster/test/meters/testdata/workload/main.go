// Command workload uses all the CPU that its limit allows.
package main

import (
	"flag"
	"time"
)

func main() {
	exitAfter := flag.Duration("exit-after", time.Hour, "exit after this time")
	idleFrom := flag.Int64("idle-from", 1<<62, "sleep from this Unix time on, instead of exiting")
	flag.Parse()
	for began := time.Now(); time.Since(began) < *exitAfter; {
		if time.Now().Unix() >= *idleFrom {
			time.Sleep(time.Hour)
		}
	}
}
