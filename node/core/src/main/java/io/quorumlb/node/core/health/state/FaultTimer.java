package io.quorumlb.node.core.health.state;

import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.time.MonotonicTime;

/**
 * One of this node's own faults.
 *
 * @param since the time since which every check has found it
 * @param reported false while it is too new to report
 */
public record FaultTimer(NodeFault fault, MonotonicTime since, boolean reported) {}
