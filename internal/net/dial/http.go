package dial

import (
	"net/http"
	"time"
)

// PingingTransport is like http.DefaultTransport, but closes a dead HTTP/2 connection after a silence of at most limit.
// A slow server keeps its connection, as long as it answers pings.
//
// A request that times out closes its connection only in HTTP/1.1. In HTTP/2 it just ends its stream, so all further
// requests would take the same connection, even if a firewall has forgotten it.
func PingingTransport(limit time.Duration) *http.Transport {
	transport := http.DefaultTransport.(*http.Transport).Clone() //nolint:forcetypeassert // none of our programs replaces it
	transport.HTTP2 = &http.HTTP2Config{SendPingTimeout: limit / 2, PingTimeout: limit / 2}

	return transport
}
