package erasure

import (
	"maps"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// textsOfModel returns the texts in a model of trust or truth, among which are its predicates. The claims cannot tell
// those, since they may have been erased or have expired after it was learnt. The index must not depend on the lenses, so
// this relies only on a model being a version byte and deterministic CBOR. Any other is returned as one text.
func textsOfModel(model *assertion.Computed) []string {
	const cborBytes, cborText = 2, 3

	texts := map[string]bool{}
	for rest := model.Data[min(1, len(model.Data)):]; len(rest) > 0; {
		major, length, size := cborHead(rest)
		if major != cborBytes && major != cborText { // the items of an array or a map simply follow its head
			length = 0
		}
		if size == 0 || length > uint64(len(rest)-size) {
			return []string{string(model.Data)}
		}

		end := size + int(length)
		if major == cborText {
			texts[string(rest[size:end])] = true
		}
		rest = rest[end:]
	}
	return slices.Sorted(maps.Keys(texts))
}

// cborHead reads the major type and the number that begin an item. size is 0 if they are cut short, or not of deterministic CBOR.
func cborHead(b []byte) (major byte, number uint64, size int) {
	const oneByte, eightBytes = 24, 27

	major, extra := b[0]>>5, b[0]&31
	if extra < oneByte {
		return major, uint64(extra), 1
	}

	size = 1 + 1<<(extra-oneByte)
	if extra > eightBytes || len(b) < size {
		return major, 0, 0
	}
	for _, digit := range b[1:size] {
		number = number<<8 | uint64(digit)
	}
	return major, number, size
}
