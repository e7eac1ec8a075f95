/** Skips a decision while its inputs are unchanged. */
@NullMarked
package io.quorumlb.node.core.memo;

import org.jspecify.annotations.NullMarked;
