/** Tables 13 and 15: the stateless address translation of {@code nat} pools. */
@NullMarked
package io.quorumlb.ovs.pipeline.nat;

import org.jspecify.annotations.NullMarked;
