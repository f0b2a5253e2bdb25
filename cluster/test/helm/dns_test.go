//go:build linux

package helm

import (
	"encoding/binary"
	"net"
	"net/netip"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/node"
)

const dnsHeaderSize = 12

// serveDNS resolves the names of Services for pods. The node has no kube-proxy, so a name
// gets the address of a ready endpoint.
func (c *cluster) serveDNS() {
	conn, err := net.ListenPacket("udp", net.JoinHostPort(node.Address, "53"))
	check(c.t, err)
	c.t.Cleanup(func() { _ = conn.Close() })
	go func() {
		for {
			query := make([]byte, 512)
			n, from, err := conn.ReadFrom(query)
			if err != nil {
				return
			}
			go func() { _, _ = conn.WriteTo(c.answer(query[:n]), from) }() // The client asks again.
		}
	}()
}

// answer returns the response to a well-formed query with one question, as in RFC 1035.
func (c *cluster) answer(query []byte) []byte {
	var labels []string
	end := dnsHeaderSize
	for ; query[end] != 0; end += 1 + int(query[end]) {
		labels = append(labels, string(query[end+1:end+1+int(query[end])]))
	}
	const typeA, nameError = 1, 3
	wantsIPv4 := binary.BigEndian.Uint16(query[end+1:]) == typeA
	response := append([]byte{query[0], query[1], 0x85, 0x80, 0, 1, 0, 0, 0, 0, 0, 0}, query[dnsHeaderSize:end+5]...)
	if len(labels) != 5 || strings.Join(labels[2:], ".") != "svc.cluster.local" {
		response[3] |= nameError
		return response
	}
	if !wantsIPv4 {
		return response
	}
	out, _ := c.provider.Kubectl.Run(c.t.Context(), "get", "endpointslices", "--namespace="+labels[1], "--selector=kubernetes.io/service-name="+labels[0],
		"-o=jsonpath={.items[*].endpoints[?(@.conditions.ready==true)].addresses[0]}")
	address, err := netip.ParseAddr(out)
	if err != nil { // No endpoint is ready.
		return response
	}
	response[7] = 1 // One record: a pointer to the question's name, type A, class IN, no TTL, four bytes.
	response = append(response, 0xc0, dnsHeaderSize, 0, typeA, 0, 1, 0, 0, 0, 0, 0, 4)
	return append(response, address.AsSlice()...)
}
