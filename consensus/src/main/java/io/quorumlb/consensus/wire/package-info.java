/** Conversions between the model and its protobuf messages, one class per concern. */
@NullMarked
package io.quorumlb.consensus.wire;

import org.jspecify.annotations.NullMarked;
