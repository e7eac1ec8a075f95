/** The controller's part of source NAT: copies lasting connections to the other nodes, and resets ended ones. */
@NullMarked
package io.quorumlb.ovs.sourcenat;

import org.jspecify.annotations.NullMarked;
