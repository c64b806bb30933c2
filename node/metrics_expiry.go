package node

import "github.com/prometheus/client_golang/prometheus"

var descExpiryLag = prometheus.NewDesc("stemedb_expiry_lag_seconds",
	"How long the oldest claim that expiry has yet to look at is overdue. It is 0 while expiry is off or keeps up.", nil, nil)

// collectExpiry leaves the lag out if the state cannot be read, because 0 would say that all is well.
func (c *collector) collectExpiry(ch chan<- prometheus.Metric) {
	view, err := c.fsm.View()
	if err != nil {
		return
	}
	defer view.Close()

	lag, err := view.ExpiryLag(uint64(c.cfg.Now().Unix()))
	if err != nil {
		c.log.Warn("the lag of expiry is unknown", "error", err)
		return
	}
	ch <- prometheus.MustNewConstMetric(descExpiryLag, prometheus.GaugeValue, float64(lag))
}
