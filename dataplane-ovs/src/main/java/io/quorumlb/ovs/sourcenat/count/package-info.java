/** Counts the open source NAT connections per member and listener. */
@NullMarked
package io.quorumlb.ovs.sourcenat.count;

import org.jspecify.annotations.NullMarked;
