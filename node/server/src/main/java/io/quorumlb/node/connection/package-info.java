/** Who is connected to the node's gRPC ports, within limits, and the threads that serve them. */
@NullMarked
package io.quorumlb.node.connection;

import org.jspecify.annotations.NullMarked;
