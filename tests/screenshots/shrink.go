package main

import (
	"bytes"
	"cmp"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"maps"
	"os"
	"slices"
)

// shrink rewrites a PNG file with a palette, which makes a picture of text much smaller.
func shrink(file string) error {
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	full, err := png.Decode(bytes.NewReader(data))
	if err != nil {
		return err
	}
	small := image.NewPaletted(full.Bounds(), paletteOf(full))
	draw.Draw(small, small.Rect, full, small.Rect.Min, draw.Src)
	var out bytes.Buffer
	if err := (&png.Encoder{CompressionLevel: png.BestCompression}).Encode(&out, small); err != nil {
		return err
	}
	return os.WriteFile(file, out.Bytes(), 0o600)
}

// paletteOf returns the commonest colours. Of similar ones it takes only the first, so that the many
// greys at the edges of letters leave room for the colour of a small dot.
func paletteOf(picture image.Image) (palette color.Palette) {
	counts, bounds := map[uint32]int{}, picture.Bounds()
	for y := bounds.Min.Y; y < bounds.Max.Y; y++ {
		for x := bounds.Min.X; x < bounds.Max.X; x++ {
			r, g, b, _ := picture.At(x, y).RGBA()
			counts[r>>8<<16|g>>8<<8|b>>8]++
		}
	}
	taken := map[uint32]bool{}
	commonestFirst := func(a, b uint32) int { return cmp.Or(cmp.Compare(counts[b], counts[a]), cmp.Compare(a, b)) }
	for _, rgb := range slices.SortedFunc(maps.Keys(counts), commonestFirst) {
		if similar := rgb & 0xf8f8f8; !taken[similar] && len(palette) < 256 {
			taken[similar] = true
			palette = append(palette, color.RGBA{R: uint8(rgb >> 16 & 0xff), G: uint8(rgb >> 8 & 0xff), B: uint8(rgb & 0xff), A: 0xff})
		}
	}
	return palette
}
