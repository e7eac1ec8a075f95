/** Applies webhook commands and queues member events. Pure. */
@NullMarked
package io.quorumlb.consensus.machine.webhook;

import org.jspecify.annotations.NullMarked;
