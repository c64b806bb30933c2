package httpapi

import (
	"bytes"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/guard/overload"
)

// lastRefusal is the last read that was refused early on a connection. The next request of a flood mostly differs only
// in its query, and then has the same sender, route and refusal. That halves its cost, since nothing is allocated.
type lastRefusal struct {
	// head and tail are the request's bytes before and after its query.
	head, tail []byte
	request    overload.Request

	response []byte
	// id is the request id in the response, or empty if the client has chosen it.
	id       []byte
	counters [2]prometheus.Counter
}

// splitAtQuery leaves the query out of a request. No byte in it could end the request's target or its line.
func splitAtQuery(request []byte) (head, tail []byte) {
	begin := bytes.IndexAny(request, "?\n")
	if begin < 0 || request[begin] != '?' {
		return request, nil
	}

	length := bytes.IndexAny(request[begin:], " \r\n")
	if length < 0 {
		return request, nil
	}
	return request[:begin], request[begin+length:]
}

// remember keeps the bytes of a request and of its response, which has the given request id.
func (r *lastRefusal) remember(received, response []byte, id string) {
	head, tail := splitAtQuery(received)
	r.head, r.tail, r.response = append(r.head[:0], head...), append(r.tail[:0], tail...), append(r.response[:0], response...)

	r.id = r.id[:0]
	if !bytes.Contains(received, []byte(id)) {
		r.id = append(r.id, id...)
	}
}

// isRepeatedBy reports whether some bytes are that request again, with any query.
func (r *lastRefusal) isRepeatedBy(received []byte) bool {
	head, tail := splitAtQuery(received)
	return len(r.head) > 0 && bytes.Equal(head, r.head) && bytes.Equal(tail, r.tail)
}

// repeat counts another refusal, and returns its response.
func (r *lastRefusal) repeat() []byte {
	for _, counter := range r.counters {
		counter.Inc()
	}
	if len(r.id) == 0 {
		return r.response
	}

	id := newRequestID()
	for rest := r.response; ; {
		at := bytes.Index(rest, r.id)
		if at < 0 {
			break
		}
		rest = rest[at+copy(rest[at:], id[:]):]
	}

	copy(r.id, id[:])
	return r.response
}
