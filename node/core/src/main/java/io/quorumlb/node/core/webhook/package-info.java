/** The leader's decisions for webhooks: what to send when, and which status changes to commit. */
@NullMarked
package io.quorumlb.node.core.webhook;

import org.jspecify.annotations.NullMarked;
