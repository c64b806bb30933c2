package certs

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"time"
)

// VerifyAsPeer checks a node's certificate as the other nodes do: when they dial it at a host, and when it dials
// them. An empty host is not checked.
func VerifyAsPeer(pair *tls.Certificate, authorities *x509.CertPool, host string) error {
	options := x509.VerifyOptions{Roots: authorities, Intermediates: x509.NewCertPool(), DNSName: host}
	for _, raw := range pair.Certificate[1:] {
		intermediate, err := x509.ParseCertificate(raw)
		if err != nil {
			return fmt.Errorf("read an intermediate certificate: %w", err)
		}
		options.Intermediates.AddCert(intermediate)
	}

	for _, usage := range []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth} {
		options.KeyUsages = []x509.ExtKeyUsage{usage} // of several, Verify would accept any one
		if _, err := pair.Leaf.Verify(options); err != nil {
			return fmt.Errorf("other nodes would refuse the certificate: %w", explain(err))
		}
	}
	return nil
}

// explain adds the remedy to an error of verification. It leaves out the current time, so that a failure is logged once.
func explain(err error) error {
	invalid, isInvalid := errors.AsType[x509.CertificateInvalidError](err)
	switch {
	case isInvalid && invalid.Reason == x509.Expired:
		return fmt.Errorf("%q is valid only from %s to %s", invalid.Cert.Subject,
			invalid.Cert.NotBefore.UTC().Format(time.RFC3339), invalid.Cert.NotAfter.UTC().Format(time.RFC3339))
	case isInvalid && invalid.Reason == x509.IncompatibleUsage:
		return fmt.Errorf("%w: issue it for both serverAuth and clientAuth", err)
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return fmt.Errorf("%w: append its intermediate certificates to its file, or add its CA to tls-ca on every node and send each SIGHUP", err)
	}
	return err
}
