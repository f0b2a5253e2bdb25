package catalog

import (
	"context"
	"errors"
	"io"
	"net"
	"net/url"
	"path/filepath"
	"sync/atomic"

	"k8s.io/client-go/tools/clientcmd"
)

// A meter relays TCP connections to the API server and counts the bytes in both directions.
type meter struct {
	listener net.Listener
	bytes    atomic.Int64
}

// startMeter makes the next controller connect through a meter. The caller must close
// its listener.
func (f *fixture) startMeter(ctx context.Context) (*meter, error) {
	config, err := clientcmd.LoadFromFile(f.api.Kubeconfig)
	if err != nil {
		return nil, err
	}
	server, err := url.Parse(f.api.Config.Host)
	if err != nil {
		return nil, err
	}
	m := &meter{}
	if m.listener, err = (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0"); err != nil {
		return nil, err
	}
	for _, cluster := range config.Clusters {
		cluster.Server = "https://" + m.listener.Addr().String()
	}
	f.kubeconfig = filepath.Join(f.runner.Dir, "metered-kubeconfig")
	if err := clientcmd.WriteToFile(*config, f.kubeconfig); err != nil {
		return nil, errors.Join(err, m.listener.Close())
	}
	go func() {
		for {
			conn, err := m.listener.Accept()
			if err != nil {
				return
			}
			go m.relay(ctx, conn, server.Host)
		}
	}()
	return m, nil
}

// relay ignores errors, which the controller sees as a closed connection.
func (m *meter) relay(ctx context.Context, conn net.Conn, address string) {
	server, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
	if err != nil {
		_ = conn.Close()
		return
	}
	pipe := func(to, from net.Conn) {
		_, _ = io.Copy(io.MultiWriter(m, to), from)
		_ = to.Close()
	}
	go pipe(server, conn)
	pipe(conn, server)
}

// Write counts p.
func (m *meter) Write(p []byte) (int, error) {
	m.bytes.Add(int64(len(p)))
	return len(p), nil
}
