/** The listings that keep source NAT entries current: after lost reports, before a timeout, and after a MAC address change. */
@NullMarked
package io.quorumlb.ovs.sourcenat.upkeep;

import org.jspecify.annotations.NullMarked;
