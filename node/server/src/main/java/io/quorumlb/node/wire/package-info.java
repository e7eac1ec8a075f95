/** Converts node reports, gossip and API views between core records and protobuf messages. */
@NullMarked
package io.quorumlb.node.wire;

import org.jspecify.annotations.NullMarked;
