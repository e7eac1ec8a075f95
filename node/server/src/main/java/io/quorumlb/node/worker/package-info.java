/** Threads and timeouts for short blocking tasks, with few wake-ups per task. */
@NullMarked
package io.quorumlb.node.worker;

import org.jspecify.annotations.NullMarked;
