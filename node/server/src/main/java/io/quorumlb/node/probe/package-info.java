/** Health probes over HTTP, TLS, gRPC, TCP and UDP, sent from the node's local address in the member's segment. */
@NullMarked
package io.quorumlb.node.probe;

import org.jspecify.annotations.NullMarked;
