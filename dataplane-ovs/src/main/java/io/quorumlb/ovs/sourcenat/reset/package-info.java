/** Resets the source NAT connections that the cluster has ended or does not know. */
@NullMarked
package io.quorumlb.ovs.sourcenat.reset;

import org.jspecify.annotations.NullMarked;
