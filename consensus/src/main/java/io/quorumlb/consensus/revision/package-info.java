/** The revision history of the configuration, and member timers. Pure. */
@NullMarked
package io.quorumlb.consensus.revision;

import org.jspecify.annotations.NullMarked;
