/** The step: one pure function from a node's state, events and time to its next state and effects. The packages below decide. */
@NullMarked
package io.quorumlb.node.core;

import org.jspecify.annotations.NullMarked;
