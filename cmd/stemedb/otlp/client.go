package otlp

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"

	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
)

// client is how the collector is reached.
func (c *Config) client() ([]otlptracehttp.Option, error) {
	target := strings.TrimRight(c.Endpoint, "/")
	if !strings.HasSuffix(target, tracesPath) {
		target += tracesPath
	}
	options := []otlptracehttp.Option{otlptracehttp.WithEndpointURL(target)}
	if len(c.Headers) > 0 {
		options = append(options, otlptracehttp.WithHeaders(c.Headers))
	}
	plain := strings.HasPrefix(strings.ToLower(target), "http:")
	switch {
	case plain && c.CAFile != "":
		return nil, errors.New("otlp-ca is set, but otlp-endpoint is not an https URL: change one of them")
	case plain: // the exporter would refuse certificates from the environment
		options = append(options, otlptracehttp.WithTLSClientConfig(nil))
	case c.CAFile != "":
		config, err := tlsConfig(c.CAFile)
		if err != nil {
			return nil, err
		}
		options = append(options, otlptracehttp.WithTLSClientConfig(config))
	}
	return options, nil
}

// tlsConfig replaces the one that the exporter makes from the environment, so it has to
// load the client certificate too.
func tlsConfig(caFile string) (*tls.Config, error) {
	raw, err := os.ReadFile(caFile)
	if err != nil {
		return nil, fmt.Errorf("otlp-ca: %w", err)
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: x509.NewCertPool()}
	if !config.RootCAs.AppendCertsFromPEM(raw) {
		return nil, fmt.Errorf("otlp-ca: %s holds no PEM certificate", caFile)
	}
	if cert, key := variable("CLIENT_CERTIFICATE"), variable("CLIENT_KEY"); cert != "" && key != "" {
		pair, err := tls.LoadX509KeyPair(cert, key)
		if err != nil {
			return nil, fmt.Errorf("load OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE and its key: %w", err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}

// variable reads one of the exporter's standard variables. The one for traces wins.
func variable(name string) string {
	return strings.TrimSpace(cmp.Or(os.Getenv("OTEL_EXPORTER_OTLP_TRACES_"+name), os.Getenv("OTEL_EXPORTER_OTLP_"+name)))
}

// exportTimeout bounds one request with its retries.
func exportTimeout() time.Duration {
	if millis, err := strconv.ParseInt(variable("TIMEOUT"), 10, 32); err == nil && millis > 0 {
		return time.Duration(millis) * time.Millisecond
	}
	return defaultTimeout
}

// partialSuccess matches the text of an error whose type the exporter keeps internal.
var partialSuccess = regexp.MustCompile(`(?s)^(?:traces export: )?OTLP partial success: .* \((\d+) spans rejected\)$`)

// rejected is how many of the spans that were sent an error has cost.
func rejected(exportErr error, sent int) int {
	if match := partialSuccess.FindStringSubmatch(exportErr.Error()); match != nil {
		if n, err := strconv.Atoi(match[1]); err == nil {
			return min(n, sent)
		}
	}
	return sent
}
