// Command workload uses all the CPU that its limit allows, and can hold memory.
package main

import (
	"bytes"
	"flag"
	"runtime"
	"time"
)

func main() {
	exitAfter := flag.Duration("exit-after", time.Hour, "exit after this time")
	idleFrom := flag.Int64("idle-from", 1<<62, "sleep from this Unix time on, instead of exiting")
	hold := flag.Int("hold", 0, "MiB of memory to hold")
	flag.Parse()
	defer runtime.KeepAlive(bytes.Repeat([]byte{1}, *hold<<20))
	for began := time.Now(); time.Since(began) < *exitAfter; {
		if time.Now().Unix() >= *idleFrom {
			time.Sleep(time.Hour)
		}
	}
}
