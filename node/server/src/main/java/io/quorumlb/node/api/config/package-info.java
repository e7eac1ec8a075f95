/** Handlers that derive a write from the current configuration, and the revision history. */
@NullMarked
package io.quorumlb.node.api.config;

import org.jspecify.annotations.NullMarked;
