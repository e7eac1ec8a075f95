/** The gRPC API for lbctl and orchestrators, and the servers that expose it. */
@NullMarked
package io.quorumlb.node.api;

import org.jspecify.annotations.NullMarked;
