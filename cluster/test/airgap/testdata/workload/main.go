// Command workload prints the reference under which its image was built, and its other
// arguments. With the first argument "serve" it then runs until it is stopped.
package main

import (
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
)

func main() {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	fmt.Println(os.Getenv("BUILT_AS"), strings.Join(os.Args[2:], " "))
	if os.Args[1] == "serve" {
		<-stop
	}
}
