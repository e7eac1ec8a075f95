/** The state of balancing by connection counts. */
@NullMarked
package io.quorumlb.node.core.balance.state;

import org.jspecify.annotations.NullMarked;
