/** Loads and reloads the certificates and keys of a node, for clients and for peers, and orders their cipher suites. */
@NullMarked
package io.quorumlb.node.tls;

import org.jspecify.annotations.NullMarked;
