/** Monotonic time, periodic schedules and rate limits. */
@NullMarked
package io.quorumlb.node.core.time;

import org.jspecify.annotations.NullMarked;
