/** The replicated connection table: its entries, the frames that copy them, and the state that its flows need. Pure. */
@NullMarked
package io.quorumlb.ovs.connection;

import org.jspecify.annotations.NullMarked;
