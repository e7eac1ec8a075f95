/** Least connections and connection limits: the votes on counts, the control law and the pace of generations. */
@NullMarked
package io.quorumlb.node.core.balance;

import org.jspecify.annotations.NullMarked;
