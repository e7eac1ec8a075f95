/** Asks the members' sockets whether source NAT connections still exist, when packets have left that in doubt. */
@NullMarked
package io.quorumlb.ovs.sourcenat.probe;

import org.jspecify.annotations.NullMarked;
