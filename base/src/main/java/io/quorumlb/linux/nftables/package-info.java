/** The nftables tables that guard interfaces and mark packets with their slot. */
@NullMarked
package io.quorumlb.linux.nftables;

import org.jspecify.annotations.NullMarked;
