/** Confines a tenant's writes to its own objects and its share of the cluster. Pure. */
@NullMarked
package io.quorumlb.consensus.machine.tenant;

import org.jspecify.annotations.NullMarked;
