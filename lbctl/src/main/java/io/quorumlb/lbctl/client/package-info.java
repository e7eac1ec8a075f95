/** Requests to the nodes of a cluster, over HTTP and TLS. */
@NullMarked
package io.quorumlb.lbctl.client;

import org.jspecify.annotations.NullMarked;
