package bytesize

import "fmt"

// Text rounds a number of bytes, as in "1.2 KiB".
func Text(bytes int64) string {
	switch {
	case bytes == 1:
		return "1 byte"
	case bytes < 1024:
		return fmt.Sprintf("%d bytes", bytes)
	}
	size, units := float64(bytes)/1024, []string{"KiB", "MiB", "GiB", "TiB"}
	for size >= 1023.95 && len(units) > 1 {
		size, units = size/1024, units[1:]
	}
	return fmt.Sprintf("%.1f %s", size, units[0])
}
