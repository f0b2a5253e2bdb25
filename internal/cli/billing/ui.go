package billing

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/web"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

func newUICommand(o *options) *cobra.Command {
	var port int
	cmd := &cobra.Command{
		Use:   "ui",
		Short: "Browse bills, budgets and statements in a web page",
		Long: `Serve a read-only web page on 127.0.0.1 until interrupted, and print its URL.

The URL contains a random token. With it, any user of this machine can read the reports that you can.`,
		Example: `  kubectl finops ui -n acme
  kubectl finops ui --account acme
  kubectl finops ui --database --port 8080`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if port < 0 || port > math.MaxUint16 {
				return bill.Invalidf("invalid --port %d: use 1 to 65535, or 0 for any free port", port)
			}
			return o.serveUI(cmd.Context(), port)
		},
	}
	cmd.Flags().IntVar(&port, "port", 0, "Listen on port `N` of 127.0.0.1 (default: any free port)")
	o.addAccountFlag(cmd)
	return cmd
}

// serveUI returns nil once ctx is cancelled.
func (o *options) serveUI(ctx context.Context, port int) error {
	reports, err := o.apiHandler(ctx)
	if err != nil {
		return err
	}
	if err := o.checkAccess(ctx); err != nil {
		return err
	}
	scope, err := o.objectScope("")
	if err != nil {
		return err
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp4", fmt.Sprint("127.0.0.1:", port))
	if err != nil {
		return fmt.Errorf("cannot serve the page: %w; choose another --port, or omit it", err)
	}
	page := web.NewHandler(web.Options{Reports: reports, Namespaces: scope.Namespaces, Account: o.account, Now: o.now})
	server := &http.Server{Handler: page, ReadHeaderTimeout: time.Minute, BaseContext: func(net.Listener) context.Context { return ctx }}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()

	fmt.Fprintln(o.Stderr, "Open this URL in a browser. Press Ctrl-C to stop.")
	fmt.Fprintf(o.Stdout, "http://%s%s\n", listener.Addr(), page.Path())
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("cannot serve the page: %w", err)
	}
	return nil
}

// checkAccess returns the error that every report of the page would show.
func (o *options) checkAccess(ctx context.Context) error {
	o.progress("Connecting")
	defer o.stopProgress()
	if o.database && o.account != "" {
		return o.read(ctx, func(s *store.Snapshot) error {
			_, err := s.Account(ctx, o.account)
			return err
		})
	}
	if o.database {
		return o.checkNamespaces(ctx)
	}
	remote, err := o.apiClient()
	if err != nil {
		return err
	}
	return remote.Check(ctx, o.now())
}
