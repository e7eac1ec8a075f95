/**
 * The node state that combines the state of all features, the events that change it, and the effects that the shell
 * performs.
 */
@NullMarked
package io.quorumlb.node.core.state;

import org.jspecify.annotations.NullMarked;
