// Command function serves package compose over gRPC. Tests install it under the
// names of the two upstream functions that it replaces.
package main

import (
	"flag"
	"fmt"
	"os"

	function "github.com/crossplane/function-sdk-go"

	"github.com/provider-finops/provider-finops/cluster/function/compose"
)

func main() {
	address := flag.String("address", "127.0.0.1:9443", "listen on this `address`")
	certificates := flag.String("tls-certs-dir", os.Getenv("TLS_SERVER_CERTS_DIR"), "`directory` with tls.crt, tls.key and ca.crt; clients must present a certificate signed by that CA")
	insecure := flag.Bool("insecure", false, "serve without TLS or client authentication, for offline rendering")
	flag.Parse()

	err := function.Serve(compose.Function{},
		function.Listen("tcp", *address),
		function.MTLSCertificates(*certificates),
		function.Insecure(*insecure),
		function.WithMetricsServer("")) // The default listens on all interfaces.
	fmt.Fprintf(os.Stderr, "function: %v\n", err)
	os.Exit(1)
}
