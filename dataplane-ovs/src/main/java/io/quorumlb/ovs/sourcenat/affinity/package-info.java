/** Records the clients of source NAT pools with affinity, and sends them to the peers. */
@NullMarked
package io.quorumlb.ovs.sourcenat.affinity;

import org.jspecify.annotations.NullMarked;
