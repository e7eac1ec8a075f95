/** Applies changes to membership, maintenance, and the owners of gateways and VIPs. Pure. */
@NullMarked
package io.quorumlb.consensus.machine.node;

import org.jspecify.annotations.NullMarked;
