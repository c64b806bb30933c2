// Package heavybench measures what one API key's flood of heavy reads does to everybody else.
//
// It fills one node, and then has two phases. In the first, as many clients as there are processors send
// heavy reads, and nothing else happens. In the second, 128 clients with the same key send them, while
// /readyz and another key's small questions arrive at a fixed rate. A client that is refused waits for
// Retry-After, as the SDKs do.
//
// It fails if a probe or a small question fails or has a p99 of 100 ms or more, if the heavy reads keep less
// than half of their throughput, or if one of them gets neither a result nor a refusal with Retry-After.
package heavybench
