package pace

import "github.com/prometheus/procfs"

// busyShare is the use of the processors above which further work delays requests.
const busyShare = 0.6

// Gauge measures the use of all the machine's processors. The zero value starts at boot.
type Gauge struct{ last procfs.CPUStat }

// NewGauge starts to measure.
func NewGauge() *Gauge { return &Gauge{last: processorTimes()} }

// Busy reports whether the processors were mostly in use since the last call. It is false
// on systems other than Linux.
func (g *Gauge) Busy() bool {
	before := g.last
	g.last = processorTimes()
	return busy(before, g.last)
}

func processorTimes() procfs.CPUStat {
	if fs, err := procfs.NewDefaultFS(); err == nil {
		if stat, err := fs.Stat(); err == nil {
			return stat.CPUTotal
		}
	}
	return procfs.CPUStat{}
}

func busy(before, after procfs.CPUStat) bool {
	usedOf := func(s procfs.CPUStat) float64 { return s.User + s.System + s.IRQ + s.SoftIRQ + s.Steal }
	spareOf := func(s procfs.CPUStat) float64 { return s.Idle + s.Iowait + s.Nice } // nice processes give way
	used, spare := usedOf(after)-usedOf(before), spareOf(after)-spareOf(before)
	return used > 0 && used > busyShare*(used+spare)
}
