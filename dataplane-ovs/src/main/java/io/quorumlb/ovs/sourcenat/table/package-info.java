/** Reads and writes the conntrack entries of source NAT connections, on both datapaths. */
@NullMarked
package io.quorumlb.ovs.sourcenat.table;

import org.jspecify.annotations.NullMarked;
