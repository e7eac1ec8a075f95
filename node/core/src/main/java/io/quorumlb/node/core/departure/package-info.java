/** A node's departure by maintenance, stop, removal or replacement: its guards and its progress. */
@NullMarked
package io.quorumlb.node.core.departure;

import org.jspecify.annotations.NullMarked;
