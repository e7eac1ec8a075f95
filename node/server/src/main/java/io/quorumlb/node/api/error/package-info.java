/** API errors: gRPC status codes, messages, hints and google.rpc details. */
@NullMarked
package io.quorumlb.node.api.error;

import org.jspecify.annotations.NullMarked;
