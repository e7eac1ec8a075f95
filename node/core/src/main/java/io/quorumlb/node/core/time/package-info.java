/** Moments on this process's own clock, and how often things are done. */
@NullMarked
package io.quorumlb.node.core.time;

import org.jspecify.annotations.NullMarked;
