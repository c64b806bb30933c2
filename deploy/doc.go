// Package deploy embeds the files of the load balancers, so that `stemedb prepare` can write them
// with the addresses of a cluster. It must never hold anything but shipped files.
package deploy

import _ "embed" // for the directives below

// HAProxy is the configuration of HAProxy for three nodes with TLS.
//
//go:embed haproxy/haproxy-tls.cfg
var HAProxy string

// Nginx is the configuration of nginx for the same nodes.
//
//go:embed nginx/stemedb.conf
var Nginx string
