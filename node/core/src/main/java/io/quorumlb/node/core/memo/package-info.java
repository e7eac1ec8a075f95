/** Skips work while its inputs are unchanged or its time has not come. */
@NullMarked
package io.quorumlb.node.core.memo;

import org.jspecify.annotations.NullMarked;
