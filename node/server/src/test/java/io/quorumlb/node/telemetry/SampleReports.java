package io.quorumlb.node.telemetry;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.core.install.state.RatedCount;
import io.quorumlb.node.core.install.state.TrafficView;
import io.quorumlb.node.core.report.state.BgpSession;
import io.quorumlb.node.core.report.state.CertificateReport;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.GatewayReport;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.report.state.RepairCounts;
import io.quorumlb.node.core.report.state.RouteReport;
import io.quorumlb.node.core.report.state.SwitchReport;
import io.quorumlb.node.core.report.state.TableReport;
import io.quorumlb.ovs.connection.EntryCounts;
import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.connection.RetryCounts;
import io.quorumlb.ovs.flow.SwitchSilence;
import io.quorumlb.ovs.pipeline.counter.DropCause;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.counter.PacketCount;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Sample inputs for the meters. */
final class SampleReports {
    private SampleReports() {}

    /** Returns a report with one pool, one peer, one BGP session and both certificates. */
    static NodeReport report(Leadership leadership, InstallState state) {
        var pool = new PoolReport(
                1,
                5,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                state,
                "",
                List.of(),
                Optional.empty(),
                Optional.empty(),
                false,
                0);
        var peers = new TreeMap<>(Map.of(new NodeId("n2"), Duration.ofMillis(250)));
        return new NodeReport(
                leadership,
                41,
                Optional.empty(),
                new SwitchReport(
                        true,
                        false,
                        "",
                        "3.1.0",
                        "netdev",
                        2,
                        new RepairCounts(5, 1, 2),
                        true,
                        1040,
                        9,
                        3,
                        Duration.ofMillis(250),
                        Duration.ofMillis(1500),
                        Optional.empty(),
                        TableReport.NONE,
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        SwitchSilence.NONE),
                List.of(pool),
                true,
                "",
                new RouteReport(List.of(new BgpSession("router", true, "Established")), List.of(), false),
                "",
                false,
                peers,
                GatewayReport.NONE,
                new CertificateReport(Optional.of(Instant.EPOCH), Optional.of(Instant.EPOCH), PeerTls.OFF),
                1,
                "",
                List.of(Condition.ofNode("n1", FindingCode.POOL_NOT_FORWARDED, "no gateway")
                        .about(Condition.Kind.POOL, "web")),
                List.of(),
                List.of(),
                false);
    }

    private static RatedCount packets(long packets) {
        return new RatedCount(new PacketCount(packets, packets * 100), packets / 2.0, 0);
    }

    /** Returns counters for the listeners and for member be1 of pool 1. */
    static TrafficView traffic(Listener... listeners) {
        var be1 = new Member(
                3, 1, 1, "be1", new MemberKey(Ipv4Address.parse("10.20.0.2"), 8080), 100, AdminState.ENABLED);
        List<TrafficView.OfListener> ofListeners = new ArrayList<>();
        List<TrafficView.OfMember> ofMembers = new ArrayList<>();
        for (Listener listener : listeners) {
            ofListeners.add(new TrafficView.OfListener(
                    listener, packets(10 + listener.id()), packets(3), packets(20), OptionalLong.of(5)));
            ofMembers.add(new TrafficView.OfMember(listener, be1, packets(7), packets(8), OptionalLong.of(5)));
        }
        return new TrafficView(
                Duration.ofSeconds(1),
                ofListeners,
                new TreeMap<>(),
                ofMembers,
                List.of(
                        new TrafficView.OfDrop(
                                new FlowCounterKey.Dropped(DropCause.NO_MAC, 21, 1, 3), "web", "be1", packets(4)),
                        new TrafficView.OfDrop(
                                new FlowCounterKey.Dropped(DropCause.UNKNOWN_PORT, 8, 0, 0), "", "", packets(5)),
                        new TrafficView.OfDrop(
                                new FlowCounterKey.Dropped(DropCause.NO_MEMBER, 11, 1, 0), "web", "", packets(2)),
                        new TrafficView.OfDrop(
                                new FlowCounterKey.Dropped(DropCause.REJECTED, 12, 1, 0), "web", "", packets(9))),
                packets(6),
                List.of(new TrafficView.OfLeaving(be1, 2)),
                new TrafficView.Copies(30, 2, 50));
    }

    /** Returns the status of a source NAT controller with these retries, by member ID. */
    static NatStatus retried(Map<Integer, RetryCounts> retries) {
        var totals = new NatStatus.Totals(0, 0, 0, 0, 0, 0, new TreeMap<>(retries), new TreeMap<>());
        return new NatStatus(0, Optional.empty(), new TreeMap<>(), EntryCounts.NONE, totals);
    }
}
