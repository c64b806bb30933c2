package main

import (
	"maps"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/internal/net/certs"
)

// certificates are those that the node shows, by their use.
func (p *process) certificates() map[string]*certs.Pair {
	pairs := map[string]*certs.Pair{"http": p.settings.HTTPCertificate, "cluster": p.settings.NodeCertificate}
	maps.DeleteFunc(pairs, func(_ string, pair *certs.Pair) bool { return pair == nil })
	return pairs
}

// followCertificates logs what becomes of the certificates in use, and shows
// when they expire.
func (p *process) followCertificates(registry prometheus.Registerer) {
	for use, pair := range p.certificates() {
		log := p.log.With("use", use)
		pair.LogTo(log)
		if expiry := pair.Expiry(); time.Now().After(expiry) {
			log.Error("the certificate has expired: others will refuse it", "not_after", expiry.UTC())
		} else if err := pair.Err(); err != nil {
			log.Warn("the certificate fails its check, but the node has no other", "error", err)
		}

		registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "stemedb_certificate_expiry_timestamp_seconds", Help: "When the certificate in use expires, in unix seconds. No certificate, no value.",
			ConstLabels: prometheus.Labels{"use": use},
		}, func() float64 { return float64(pair.Expiry().Unix()) }))
		registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "stemedb_certificate_unusable", Help: "1 while the certificate's files cannot be loaded, or other nodes would refuse them.",
			ConstLabels: prometheus.Labels{"use": use},
		}, func() float64 {
			if pair.Err() != nil {
				return 1
			}
			return 0
		}))
	}
}

// reloadOnHangUp reads the certificates again on every SIGHUP, until stop is called. From then on
// the signal is ignored, also by the program that replaces this one when the node starts over.
func (p *process) reloadOnHangUp() (stop func()) {
	hangUps, done := make(chan os.Signal, 1), make(chan struct{})
	signal.Notify(hangUps, syscall.SIGHUP)
	go func() {
		for {
			select {
			case <-hangUps:
				p.reloadCertificates()
			case <-done: // nobody waits for this, because the disk may hang
				return
			}
		}
	}()
	return func() {
		signal.Ignore(syscall.SIGHUP)
		close(done)
	}
}

func (p *process) reloadCertificates() {
	pairs := p.certificates()
	if len(pairs) == 0 {
		p.log.Info("SIGHUP changes nothing, because the node has no certificates; restart it to change its settings")
		return
	}
	failed := false
	if p.settings.NodeTLS != nil { // first, because the cluster certificate is checked against them
		if err := p.settings.NodeTLS.Reload(); err != nil {
			failed = true
			p.log.Error("the authorities in tls-ca cannot be read again, so the previous ones stay in use", "error", err)
		}
	}
	for use, pair := range pairs {
		if err := pair.Reload(); err != nil {
			failed = true
			p.log.Error("a certificate cannot be read again, so the previous one stays in use", "use", use, "error", err)
		}
	}
	if !failed {
		p.log.Info("the certificates were read again after SIGHUP; new connections use them")
	}
}
