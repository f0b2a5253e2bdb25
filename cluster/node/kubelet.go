package node

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// inotifyExhausted is the kubelet's error when no inotify instances are left. Each
// cluster uses about 20, and the default limit per user is 128.
const inotifyExhausted = "inotify_init: too many open files"

// retryInterval is the delay before the kubelet is restarted.
const retryInterval = 2 * time.Second

// startKubelet starts the kubelet and waits until it is ready. It retries while
// inotify instances are exhausted.
func startKubelet(ctx context.Context, spec process.Spec, ready func(context.Context) error, on ...*process.Process) (*process.Process, error) {
	for {
		kubelet, err := process.Start(spec)
		if err != nil {
			return nil, err
		}
		err = process.WaitFor(ctx, "the node to be ready", ready, append(on, kubelet)...)
		if err == nil {
			return kubelet, nil
		}
		kubelet.Stop(stopGrace)
		if !strings.Contains(process.Tail(kubelet.Log(), 3), inotifyExhausted) {
			return nil, err
		}
		select {
		case <-ctx.Done():
			return nil, errors.Join(err, fmt.Errorf("no inotify instances left: run fewer clusters in parallel or raise fs.inotify.max_user_instances"))
		case <-time.After(retryInterval):
		}
	}
}
