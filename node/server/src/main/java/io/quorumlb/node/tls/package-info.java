/** Loads and reloads the certificates and keys of a node, for clients and for peers. */
@NullMarked
package io.quorumlb.node.tls;

import org.jspecify.annotations.NullMarked;
