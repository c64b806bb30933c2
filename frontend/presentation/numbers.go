package presentation

import "fmt"

// Percent rounds a share to whole per cent, but never to all or nothing.
func Percent(share float64) string {
	switch {
	case share > 0 && share <= 0.005:
		return "<1 %"
	case share >= 0.995 && share < 1:
		return ">99 %"
	}
	return fmt.Sprintf("%.0f %%", 100*share)
}

// Digits writes an integer of any type in groups of three.
func Digits(n any) string {
	text := fmt.Sprint(n)
	for i := len(text) - 3; i > 0; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}
