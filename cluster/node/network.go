package node

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/controlplane"
	"github.com/provider-finops/provider-finops/cluster/internal/namespaces"
	"github.com/provider-finops/provider-finops/cluster/process"
)

// Address is the node's IP on the pod bridge. Servers that pods use listen on it.
const Address = "10.244.0.1"

// Network is Address with the prefix length of the pod network.
const Network = Address + "/24"

const podNetwork = "10.244.0.0/24"

const bridge = "finops0"

// bridgeAddress pins the bridge's MAC address. By default a bridge takes the
// lowest address of its ports, so starting or stopping a pod would invalidate
// other pods' ARP entries.
const bridgeAddress = "0a:58:0a:f4:00:01"

// networkConfig is the CNI configuration: a bridge with Address as the default
// gateway. There is no egress, so NAT is not needed.
const networkConfig = `{
  "cniVersion": "0.4.0",
  "name": "finops",
  "plugins": [
    {
      "type": "bridge",
      "bridge": "` + bridge + `",
      "isDefaultGateway": true,
      "ipMasq": false,
      "hairpinMode": true,
      "ipam": {
        "type": "host-local",
        "ranges": [[{"subnet": "` + podNetwork + `", "gateway": "` + Address + `"}]],
        "dataDir": "` + stateDir + `/addresses"
      }
    }
  ]
}
`

// OpenNetwork creates the bridge and assigns the API server's ClusterIP, so that
// servers can bind before the node starts.
func OpenNetwork(ctx context.Context) error {
	if !namespaces.Inside() {
		return errors.New("cannot configure the node's network outside isolated namespaces; use \"harness node\"")
	}
	_ = closeNetwork(ctx) // Remove leftovers of a failed start.
	return ip(ctx,
		"link add name "+bridge+" address "+bridgeAddress+" type bridge",
		"address add "+Network+" dev "+bridge,
		"link set "+bridge+" up",
		"address add "+controlplane.ServiceAddress+"/32 dev lo",
	)
}

// closeNetwork undoes OpenNetwork. Pod interfaces are removed with their network namespaces.
func closeNetwork(ctx context.Context) error {
	return errors.Join(ip(ctx, "link delete "+bridge), ip(ctx, "address delete "+controlplane.ServiceAddress+"/32 dev lo"))
}

// ip runs ip(8) commands and stops at the first failure.
func ip(ctx context.Context, commands ...string) error {
	cmd := process.Command(ctx, "ip", "-batch", "-")
	cmd.Stdin = strings.NewReader(strings.Join(commands, "\n") + "\n")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot set up the node's network: %w\n%s", err, out)
	}
	return nil
}
