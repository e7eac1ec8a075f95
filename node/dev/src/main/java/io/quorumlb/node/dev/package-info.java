/**
 * A whole cluster in one process, for client developers: real controllers on a simulated Raft log and simulated
 * switches.
 */
@NullMarked
package io.quorumlb.node.dev;

import org.jspecify.annotations.NullMarked;
