/** Resolves the pools' DNS names on the leader and proposes their members. */
@NullMarked
package io.quorumlb.node.core.discovery;

import org.jspecify.annotations.NullMarked;
