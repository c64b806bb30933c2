package search

import (
	"math"
	"math/bits"
	"math/rand/v2"
	"slices"
)

// minCodeBits gives short vectors enough bits to be told apart.
const minCodeBits = 256

// HasDirection reports whether a vector has a cosine with others: not all of it is zero.
func HasDirection(vector []float32) bool {
	return slices.ContainsFunc(vector, func(x float32) bool { return x != 0 })
}

// encode returns one bit for each component: its sign after a fixed random rotation. The
// Hamming distance of two codes estimates the angle of their vectors; without the rotation
// it would not for vectors that are sparse or all positive.
func encode(vector []float32) []uint64 {
	code := make([]uint64, (max(len(vector), minCodeBits)+63)/64)
	rotated := make([]float64, 1<<bits.Len(uint(64*len(code)-1)))
	for i, x := range vector {
		rotated[i] = float64(x)
	}
	random := rand.NewPCG(1, 1)
	for range 3 {
		for block := range slices.Chunk(rotated, 64) {
			signs := random.Uint64()
			for i, x := range block {
				block[i] = math.Float64frombits(math.Float64bits(x) ^ signs>>i<<63)
			}
		}
		hadamard(rotated)
	}
	for i, x := range rotated[:64*len(code)] {
		code[i/64] |= math.Float64bits(x) >> 63 << (i % 64)
	}
	return code
}

// hadamard is the fast Walsh-Hadamard transform, in place. The length is a power of two.
func hadamard(v []float64) {
	for half := 1; half < len(v); half *= 2 {
		for start := 0; start < len(v); start += 2 * half {
			for i := start; i < start+half; i++ {
				v[i], v[i+half] = v[i]+v[i+half], v[i]-v[i+half]
			}
		}
	}
}

func hamming(a, b []uint64) (distance int) {
	for i, word := range a {
		distance += bits.OnesCount64(word ^ b[i])
	}
	return distance
}

// cosine takes two vectors of one length that have a direction.
func cosine(a, b []float32) float64 {
	var dot, aa, bb float64
	for i := range a {
		x, y := float64(a[i]), float64(b[i])
		dot, aa, bb = dot+x*y, aa+x*x, bb+y*y
	}
	return max(-1, min(1, dot/math.Sqrt(aa*bb)))
}
