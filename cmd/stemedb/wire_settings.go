package main

import "github.com/prometheus/client_golang/prometheus"

// exportSettings lets the doctor and the alerts compare the settings that must be the same on all nodes.
func (p *process) exportSettings(registry prometheus.Registerer) {
	checksums := prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "stemedb_setting_checksum", Help: "Checksum of the value of a setting that must be the same on all nodes.",
	}, []string{"setting"})
	for name, sum := range p.settings.Checksums {
		checksums.WithLabelValues(name).Set(float64(sum))
	}
	registry.MustRegister(checksums)
}
