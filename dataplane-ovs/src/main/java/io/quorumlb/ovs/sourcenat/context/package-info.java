/** The clocks, rules and table that all source NAT tasks share. */
@NullMarked
package io.quorumlb.ovs.sourcenat.context;

import org.jspecify.annotations.NullMarked;
