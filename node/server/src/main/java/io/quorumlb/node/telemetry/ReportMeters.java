package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.node.core.report.state.CertificateReport;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.report.state.RepairCounts;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Meters for the node's own status report. Until the first report they are NaN, and the per-pool and per-peer meters
 * are absent.
 */
final class ReportMeters {
    private static final double NANOS_PER_SECOND = 1e9;

    private final MeterRegistry registry;
    private volatile Optional<NodeReport> latest = Optional.empty();

    ReportMeters(MeterRegistry registry) {
        this.registry = registry;
        gauge(
                "quorumlb.term",
                "Highest Raft term seen by this node",
                report -> report.leadership().term());
        gauge("quorumlb.applied.index", "Index of the last applied Raft log entry", NodeReport::appliedIndex);
        gauge(
                "quorumlb.announced",
                "1 while at least one VIP is exported over an Established BGP session, or the node can forward a VIP inside a segment",
                report -> flag(report.announced()));
        gauge(
                "quorumlb.provisional.addresses",
                "VIPs and source addresses that this node answers for without a committed ownership",
                report -> report.gateways().takeover().held().size());
        gauge(
                "quorumlb.problems",
                "Problems that need an operator's attention",
                report -> report.problems().size());
        gauge(
                "quorumlb.defects",
                "Internal errors contained to one pool, listener or task",
                report -> report.defects().size());
        gauge(
                "quorumlb.switch.connected",
                "1 if the last read-back succeeded",
                report -> flag(report.datapath().connected()));
        gauge(
                "quorumlb.switch.read.back.age.seconds",
                "Time since the last successful read-back",
                report -> seconds(report.datapath().readBackAge()));
        gauge(
                "quorumlb.foreign.flows",
                "Flows in the switch that belong to other controllers and are never modified",
                report -> report.datapath().foreignFlows());
        repaired("deleted", RepairCounts::deleted);
        repaired("added", RepairCounts::added);
        repaired("altered", RepairCounts::altered);
        gauge(
                "quorumlb.switch.contested",
                "1 while another process keeps modifying this node's flows",
                report -> flag(report.datapath().contested()));
        gauge(
                "quorumlb.gateways",
                "Gateway addresses verified as installed in the switch, including those taken over from other nodes",
                report -> report.gateways().servedGateways().size());
        gauge(
                "quorumlb.connection.table.incomplete",
                "1 while the connection table lacks entries that other nodes have, or may lack some",
                report -> flag(report.datapath().table().status().hasGap()));
        counter(
                "quorumlb.switch.restarts",
                "Times that the switch was found empty after a restart",
                report -> report.datapath().restarts());
        gauge(
                "quorumlb.switch.last.outage.seconds",
                "Forwarding outage caused by the last switch restart, from disconnect to verified tables",
                report -> seconds(report.datapath().lastOutage()));
        counter(
                "quorumlb.flow.mods",
                "Flow-mods sent to the switch",
                report -> report.datapath().flowModsSent());
        counter(
                "quorumlb.fail.closed.packets",
                "Packets dropped because their slot has no member",
                report -> report.datapath().failClosedPackets());
    }

    /** Updates the meters from a report; an empty report keeps the previous values. */
    void update(Optional<NodeReport> report, ConfiguredPools configured, ObjectMeters objects) {
        latest = report.or(() -> latest);
        latest.ifPresent(present -> {
            role(objects, "leader", present.leadership() instanceof Leadership.Leading);
            role(objects, "follower", present.leadership() instanceof Leadership.Following);
            role(objects, "searching", present.leadership() instanceof Leadership.Searching);
            present.pools().stream()
                    .collect(Collectors.groupingBy(pool -> configured.idOf(pool.poolId())))
                    .forEach((pool, tables) -> update(objects, pool, tables));
            present.peers()
                    .forEach((peer, age) -> objects.gauge(
                            "quorumlb.peer.age.seconds",
                            "Age of the latest gossip record from each peer",
                            Tags.of("peer", peer.value()),
                            seconds(age)));
            present.routes()
                    .sessions()
                    .forEach(session -> objects.gauge(
                            "quorumlb.bgp.session.up",
                            "1 while the BGP session is Established",
                            Tags.of("session", session.name()),
                            flag(session.established())));
            present.conditions().forEach(condition -> update(objects, condition));
            update(objects, present.certificates());
        });
    }

    private static void role(ObjectMeters objects, String role, boolean present) {
        objects.gauge(
                "quorumlb.role",
                "1 for the node's current Raft role, 0 for the other roles",
                Tags.of("role", role),
                flag(present));
    }

    private static void update(ObjectMeters objects, Condition condition) {
        objects.gauge(
                "quorumlb.condition",
                "1 for each problem that this node reports, by doctor code and by affected node and object; absent otherwise",
                Tags.of(
                        "code",
                        condition.code().code(),
                        "node",
                        condition.subject().node(),
                        "object",
                        condition.subject().object()),
                1);
    }

    /** @param tables the reports of a pool and of its port pools */
    private static void update(ObjectMeters objects, int poolId, List<PoolReport> tables) {
        Tags tags = Tags.of("pool", Integer.toString(poolId));
        tables.stream()
                .filter(pool -> pool.poolId() == poolId)
                .forEach(pool -> objects.gauge(
                        "quorumlb.pool.generation", "Generation of the pool that this node has applied", tags, (double)
                                pool.generation()));
        objects.gauge(
                "quorumlb.pool.converged",
                "1 if the read-back shows exactly the committed generation in the switch",
                tags,
                flag(tables.stream().allMatch(pool -> pool.state() == InstallState.CONVERGED)));
        objects.gauge(
                "quorumlb.pool.older.connections",
                "1 while connections remain on the previous owners of reassigned slots",
                tags,
                flag(tables.stream().anyMatch(PoolReport::hasOlderConnections)));
    }

    private static void update(ObjectMeters objects, CertificateReport certificates) {
        expiryGauge(
                objects,
                "quorumlb.certificate.not.after.seconds",
                "Expiry of the node's API certificate, in Unix seconds",
                certificates.clients());
        expiryGauge(
                objects,
                "quorumlb.peer.certificate.not.after.seconds",
                "Expiry of the node's peer certificate, in Unix seconds",
                certificates.peers());
        for (PeerTls tls : PeerTls.values()) {
            objects.gauge(
                    "quorumlb.peer.tls",
                    "1 for the node's current peer TLS mode, 0 for the other modes",
                    Tags.of("tls", tls.name().toLowerCase(Locale.ROOT)),
                    flag(tls == certificates.peerTls()));
        }
    }

    private static void expiryGauge(ObjectMeters objects, String name, String description, Optional<Instant> expiry) {
        expiry.ifPresent(time -> objects.gauge(name, description, Tags.empty(), (double) time.getEpochSecond()));
    }

    private void gauge(String name, String description, ToDoubleFunction<NodeReport> value) {
        Gauge.builder(name, this, meters -> meters.read(value))
                .description(description)
                .strongReference(true)
                .register(registry);
    }

    private void counter(String name, String description, ToDoubleFunction<NodeReport> value) {
        FunctionCounter.builder(name, this, meters -> meters.read(value))
                .description(description)
                .register(registry);
    }

    private void repaired(String kind, ToLongFunction<RepairCounts> value) {
        FunctionCounter.builder(
                        "quorumlb.repaired.flows",
                        this,
                        meters -> meters.read(
                                report -> value.applyAsLong(report.datapath().repaired())))
                .tag("kind", kind)
                .description(
                        "This node's flows that were repaired after another process changed them, by kind of change")
                .register(registry);
    }

    private double read(ToDoubleFunction<NodeReport> value) {
        return latest.map(value::applyAsDouble).orElse(Double.NaN);
    }

    private static double seconds(Duration duration) {
        return duration.toNanos() / NANOS_PER_SECOND;
    }

    private static double flag(boolean value) {
        return value ? 1 : 0;
    }
}
