package cachefile

import (
	"encoding/binary"
	"io"
	"math"
)

const bufferSize = 256 << 10

// Encoder writes the content of a file. Save reports its first error.
type Encoder struct {
	to     io.Writer
	buffer []byte
	err    error
}

// Uint writes a number, in fewer bytes if it is small.
func (e *Encoder) Uint(n uint64) {
	e.buffer = binary.AppendUvarint(e.buffer, n)
	if len(e.buffer) >= bufferSize {
		e.flush()
	}
}

// Int writes a number, in fewer bytes if it is close to zero.
func (e *Encoder) Int(n int64) { e.Uint(uint64(n<<1) ^ uint64(n>>63)) }

// Count writes how many items follow. Each of them must take at least one byte.
func (e *Encoder) Count(n int) { e.Uint(uint64(n)) }

// Float writes a number exactly.
func (e *Encoder) Float(f float64) { e.Uint(math.Float64bits(f)) }

// Bool writes a truth value.
func (e *Encoder) Bool(b bool) {
	if b {
		e.Uint(1)
	} else {
		e.Uint(0)
	}
}

// Bytes writes some bytes with their length.
func (e *Encoder) Bytes(b []byte) {
	e.Count(len(b))
	e.buffer = append(e.buffer, b...)
}

func (e *Encoder) flush() {
	if e.err == nil {
		_, e.err = e.to.Write(e.buffer)
	}
	e.buffer = e.buffer[:0]
}

// Decoder reads what an Encoder has written. Once it has failed it returns zeros, and Load reports ErrDamaged.
type Decoder struct {
	rest   []byte
	failed bool
}

// Fail says that the content makes no sense.
func (d *Decoder) Fail() { d.rest, d.failed = nil, true }

// Uint reads what Encoder.Uint has written.
func (d *Decoder) Uint() uint64 {
	n, size := binary.Uvarint(d.rest)
	if size <= 0 {
		d.Fail()
		return 0
	}
	d.rest = d.rest[size:]
	return n
}

// Int reads what Encoder.Int has written.
func (d *Decoder) Int() int64 {
	n := d.Uint()
	return int64(n>>1) ^ -int64(n&1)
}

// Count reads how many items follow. That is never more than the file has room for.
func (d *Decoder) Count() int {
	n := d.Uint()
	if n > uint64(len(d.rest)) {
		d.Fail()
		return 0
	}
	return int(n)
}

// Float reads what Encoder.Float has written.
func (d *Decoder) Float() float64 { return math.Float64frombits(d.Uint()) }

// Bool reads what Encoder.Bool has written.
func (d *Decoder) Bool() bool { return d.Uint() != 0 }

// Bytes reads what Encoder.Bytes has written. Copy the result, or it keeps the whole file in memory.
func (d *Decoder) Bytes() []byte {
	n := d.Count()
	b := d.rest[:n]
	d.rest = d.rest[n:]
	return b
}
