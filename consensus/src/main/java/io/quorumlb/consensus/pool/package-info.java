/** Health observations and the committed generations of a pool. Pure. */
@NullMarked
package io.quorumlb.consensus.pool;

import org.jspecify.annotations.NullMarked;
