package postgres

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// ignoredParameters are libpq parameters whose absence weakens no protection.
var ignoredParameters = []string{
	"gssdelegation", "gsslib", "load_balance_hosts", "sslcompression", "sslkeylogfile", "tcp_user_timeout",
}

// unsupportedParameters demand a check or a login method that pgx lacks.
var unsupportedParameters = []string{
	"oauth_client_id", "oauth_client_secret", "oauth_issuer", "oauth_scope", "scram_client_key", "scram_server_key", "sslcrl", "sslcrldir",
}

var tlsVersions = map[string]uint16{
	"tlsv1": tls.VersionTLS10, "tlsv1.1": tls.VersionTLS11, "tlsv1.2": tls.VersionTLS12, "tlsv1.3": tls.VersionTLS13,
}

// applyClientParameters handles the libpq client parameters that pgx would send
// to the server as settings. Errors name the parameter and never its value.
func applyClientParameters(c *pgconn.Config) error {
	for _, name := range ignoredParameters {
		delete(c.RuntimeParams, name)
	}
	if c.RuntimeParams["client_encoding"] == "auto" {
		c.RuntimeParams["client_encoding"] = "UTF8"
	}
	c.RuntimeParams["application_name"] = cmp.Or(c.RuntimeParams["application_name"], takeParameter(c, "fallback_application_name"))
	return cmp.Or(rejectUnsupported(c), applyTLSVersions(c), applyKeepalives(c), applyHostAddresses(c))
}

func takeParameter(c *pgconn.Config, name string) string {
	value := c.RuntimeParams[name]
	delete(c.RuntimeParams, name)
	return value
}

// endpoints lists the connection attempts in order. Their TLS settings are shared with c.
func endpoints(c *pgconn.Config) []*pgconn.FallbackConfig {
	return append([]*pgconn.FallbackConfig{{Host: c.Host, Port: c.Port, TLSConfig: c.TLSConfig}}, c.Fallbacks...)
}

func isSocket(e *pgconn.FallbackConfig) bool {
	network, _ := pgconn.NetworkAddress(e.Host, e.Port)
	return network == "unix"
}

// withImpliedParameters appends the host and sslmode that hostaddr and requiressl
// imply. pgx derives its TLS settings from those two while parsing.
func withImpliedParameters(dsn string, c *pgconn.Config) string {
	if addresses := c.RuntimeParams["hostaddr"]; validAddresses(addresses) && isSocket(endpoints(c)[0]) {
		return withParameter(dsn, "host", addresses)
	}
	plaintext := slices.ContainsFunc(endpoints(c), func(e *pgconn.FallbackConfig) bool { return e.TLSConfig == nil && !isSocket(e) })
	if c.RuntimeParams["requiressl"] == "1" && plaintext {
		return withParameter(dsn, "sslmode", "require")
	}
	return dsn
}

func withParameter(dsn, name, value string) string {
	if !strings.HasPrefix(dsn, "postgres://") && !strings.HasPrefix(dsn, "postgresql://") {
		if strings.HasSuffix(dsn, "=") {
			dsn += "''" // An empty last value would consume the new pair.
		}
		return dsn + " " + name + "=" + value
	}
	base, query, _ := strings.Cut(dsn, "?")
	return base + "?" + strings.TrimPrefix(strings.TrimSuffix(query, "&")+"&", "&") + name + "=" + url.QueryEscape(value)
}

func rejectUnsupported(c *pgconn.Config) error {
	for _, name := range unsupportedParameters {
		if takeParameter(c, name) != "" {
			return fmt.Errorf("%s is not supported by the driver; remove it", name)
		}
	}
	switch {
	case takeParameter(c, "requirepeer") != "" && slices.ContainsFunc(endpoints(c), isSocket):
		return errors.New("requirepeer is not supported by the driver; remove it")
	case !slices.Contains([]string{"", "disable", "prefer"}, takeParameter(c, "gssencmode")):
		return errors.New("gssencmode must be disable or prefer: the driver has no GSSAPI encryption; use sslmode=verify-full")
	case !slices.Contains([]string{"", "0", "false", "off", "no"}, strings.ToLower(takeParameter(c, "replication"))):
		return errors.New("replication must be off")
	case !slices.Contains([]string{"", "0", "1"}, takeParameter(c, "requiressl")):
		return errors.New("requiressl must be 0 or 1")
	}
	return nil
}

func applyTLSVersions(c *pgconn.Config) error {
	bounds := [2]uint16{tls.VersionTLS12, tls.VersionTLS13}
	for i, name := range []string{"ssl_min_protocol_version", "ssl_max_protocol_version"} {
		if value := takeParameter(c, name); value != "" {
			if bounds[i] = tlsVersions[strings.ToLower(value)]; bounds[i] == 0 {
				return fmt.Errorf("%s must be TLSv1, TLSv1.1, TLSv1.2 or TLSv1.3", name)
			}
		}
	}
	if bounds[1] < bounds[0] {
		return errors.New("ssl_max_protocol_version is below ssl_min_protocol_version, which defaults to TLSv1.2")
	}
	for _, e := range endpoints(c) {
		if e.TLSConfig != nil {
			e.TLSConfig.MinVersion = bounds[0]
			e.TLSConfig.MaxVersion = bounds[1]
		}
	}
	return nil
}

func applyKeepalives(c *pgconn.Config) error {
	values := map[string]int{"keepalives": 1}
	for _, name := range []string{"keepalives", "keepalives_idle", "keepalives_interval", "keepalives_count"} {
		if text := takeParameter(c, name); text != "" {
			n, err := strconv.ParseInt(text, 10, 32)
			if err != nil {
				return fmt.Errorf("%s must be an integer", name)
			}
			values[name] = int(n)
		}
	}
	dialer := &net.Dialer{Timeout: c.ConnectTimeout, KeepAlive: -1, KeepAliveConfig: net.KeepAliveConfig{
		Enable:   values["keepalives"] != 0,
		Idle:     time.Duration(values["keepalives_idle"]) * time.Second,
		Interval: time.Duration(values["keepalives_interval"]) * time.Second,
		Count:    values["keepalives_count"],
	}}
	c.DialFunc = dialer.DialContext
	return nil
}

// applyHostAddresses replaces DNS with hostaddr. TLS still verifies the host name.
func applyHostAddresses(c *pgconn.Config) error {
	list := takeParameter(c, "hostaddr")
	if list == "" {
		return nil
	}
	var hosts []string
	for _, e := range endpoints(c) {
		if !slices.Contains(hosts, e.Host) {
			hosts = append(hosts, e.Host)
		}
	}
	addresses := strings.Split(list, ",")
	if !validAddresses(list) || len(hosts) > 1 && len(hosts) != len(addresses) {
		return errors.New("hostaddr must be one IP address for each host")
	}
	c.LookupFunc = func(_ context.Context, host string) ([]string, error) {
		if i := slices.Index(hosts, host); i >= 0 && len(hosts) > 1 {
			return addresses[i : i+1], nil
		}
		return addresses, nil
	}
	return nil
}

func validAddresses(list string) bool {
	for address := range strings.SplitSeq(list, ",") {
		if _, err := netip.ParseAddr(address); err != nil {
			return false
		}
	}
	return true
}
