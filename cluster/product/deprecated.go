package product

import "context"

// WaitUntilAsked calls WaitForWebhooks.
//
// Deprecated: Use WaitForWebhooks.
func WaitUntilAsked(ctx context.Context, kubectl Kubectl, dir string) error {
	return WaitForWebhooks(ctx, kubectl, dir)
}

// Asked calls WaitUntilActive.
//
// Deprecated: Use WaitUntilActive.
func (w *Webhooks) Asked(ctx context.Context, kubectl Kubectl, dir string) error {
	return w.WaitUntilActive(ctx, kubectl, dir)
}
