/** The commands for webhooks. */
@NullMarked
package io.quorumlb.lbctl.webhook;

import org.jspecify.annotations.NullMarked;
