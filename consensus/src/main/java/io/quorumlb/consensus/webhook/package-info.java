/** Webhooks and their replicated event queues. */
@NullMarked
package io.quorumlb.consensus.webhook;

import org.jspecify.annotations.NullMarked;
