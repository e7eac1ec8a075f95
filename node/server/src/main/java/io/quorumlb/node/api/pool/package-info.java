/** Handlers for object lists and for the members, slot tables, generations and guards of pools. */
@NullMarked
package io.quorumlb.node.api.pool;

import org.jspecify.annotations.NullMarked;
