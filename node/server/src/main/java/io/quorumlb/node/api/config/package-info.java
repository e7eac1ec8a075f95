/** Handlers that change many objects as one revision, and the revision history. */
@NullMarked
package io.quorumlb.node.api.config;

import org.jspecify.annotations.NullMarked;
