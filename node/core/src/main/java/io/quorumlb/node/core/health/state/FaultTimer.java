package io.quorumlb.node.core.health.state;

import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * One of this node's own faults, with its times.
 *
 * @param fault the fault as it is reported
 * @param since the time since which every check has found it; empty after its end
 * @param reportedUntil empty while it is too new to report
 */
public record FaultTimer(NodeFault fault, Optional<MonotonicTime> since, Optional<MonotonicTime> reportedUntil) {}
