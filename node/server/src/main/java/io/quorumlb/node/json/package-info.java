/** An HTTP/1.1 gateway for the unary methods of a gRPC service, with proto3 JSON or binary bodies. */
@NullMarked
package io.quorumlb.node.json;

import org.jspecify.annotations.NullMarked;
