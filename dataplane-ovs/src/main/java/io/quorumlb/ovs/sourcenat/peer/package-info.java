/** The messages that the source NAT controllers exchange. */
@NullMarked
package io.quorumlb.ovs.sourcenat.peer;

import org.jspecify.annotations.NullMarked;
