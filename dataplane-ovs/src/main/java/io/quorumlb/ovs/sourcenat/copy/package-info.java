/** Sends this node's lasting source NAT connections to its peers, and stores theirs. */
@NullMarked
package io.quorumlb.ovs.sourcenat.copy;

import org.jspecify.annotations.NullMarked;
