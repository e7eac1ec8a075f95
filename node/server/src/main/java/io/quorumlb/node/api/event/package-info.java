/** Handlers for the stream of committed changes and for the audit log. */
@NullMarked
package io.quorumlb.node.api.event;

import org.jspecify.annotations.NullMarked;
