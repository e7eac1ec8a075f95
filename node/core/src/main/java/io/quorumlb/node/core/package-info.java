/**
 * The node's step function: from state, events and time to the next state and its effects. The subpackages hold the
 * features.
 */
@NullMarked
package io.quorumlb.node.core;

import org.jspecify.annotations.NullMarked;
