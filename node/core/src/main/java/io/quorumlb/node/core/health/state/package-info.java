/** The state of a node's health probes and of its own fitness to serve. */
@NullMarked
package io.quorumlb.node.core.health.state;

import org.jspecify.annotations.NullMarked;
