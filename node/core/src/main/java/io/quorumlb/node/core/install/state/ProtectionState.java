package io.quorumlb.node.core.install.state;

import io.quorumlb.node.core.report.state.SourceNatReport;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.connection.NatStatus;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * The known and the reported state of the copies of this node's source NAT connections.
 *
 * @param status the source NAT controller's last status; empty before the first
 * @param exposedSince the time since which connections have been unprotected without a break
 * @param report empty while no listener uses source NAT
 * @param warning the text of the node's condition; empty without one
 * @param publishedAt the last change of the report or the warning
 */
@RecordBuilder
public record ProtectionState(
        Optional<NatStatus> status,
        Optional<MonotonicTime> exposedSince,
        Optional<SourceNatReport> report,
        String warning,
        Optional<MonotonicTime> publishedAt)
        implements ProtectionStateBuilder.With {
    static final ProtectionState INITIAL =
            new ProtectionState(Optional.empty(), Optional.empty(), Optional.empty(), "", Optional.empty());
}
