package few

// Inline is how many entries a Map holds without allocating or hashing.
const Inline = 4

// Map maps keys to values. The zero value is empty.
type Map[K comparable, V any] struct {
	n      int
	keys   [Inline]K
	values [Inline]V
	rest   map[K]V
}

// Get returns the value of a key, and whether it has one.
func (m *Map[K, V]) Get(key K) (value V, ok bool) {
	for i := range m.n {
		if m.keys[i] == key {
			return m.values[i], true
		}
	}
	if m.rest != nil {
		value, ok = m.rest[key]
	}
	return value, ok
}

// At returns the value of a key, or else the zero value.
func (m *Map[K, V]) At(key K) V {
	value, _ := m.Get(key)
	return value
}

// Set gives a key a value.
func (m *Map[K, V]) Set(key K, value V) {
	for i := range m.n {
		if m.keys[i] == key {
			m.values[i] = value
			return
		}
	}
	m.put(key, value)
}

// Add gives a key a value unless it has one. It returns the key's value, and whether it had that before.
func (m *Map[K, V]) Add(key K, value V) (_ V, known bool) {
	if held, known := m.Get(key); known {
		return held, true
	}
	m.put(key, value)
	return value, false
}

// put sets a key that is not among the inline ones.
func (m *Map[K, V]) put(key K, value V) {
	switch {
	case m.n < Inline:
		m.keys[m.n], m.values[m.n] = key, value
		m.n++
	case m.rest == nil:
		m.rest = map[K]V{key: value}
	default:
		m.rest[key] = value
	}
}
