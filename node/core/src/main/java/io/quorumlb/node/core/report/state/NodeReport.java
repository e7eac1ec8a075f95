package io.quorumlb.node.core.report.state;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node's report on itself.
 *
 * @param leadership its Raft role
 * @param appliedIndex its last applied Raft index
 * @param committed the last digest of its committed state
 * @param datapath its switch
 * @param pools each pool, by ID
 * @param announced true while it exports at least one VIP over an Established BGP session
 * @param notAnnouncedReason the reason if it does not; otherwise empty
 * @param routes its BGP sessions and the VIPs that they do not export
 * @param wantsOut the reason why it asks to leave service; empty if it does not
 * @param wantsIn true while it is out of service and has recovered
 * @param peers the age of each peer's last record
 * @param gateways its gateways and local addresses
 * @param certificates its certificates' expiry and its peer TLS mode
 * @param featureLevel the highest level that it supports; 0 for versions that do not report it
 * @param disk the ID of its data directory; empty for versions that do not report it
 * @param conditions the problems that need an operator's attention
 * @param defects the exceptions that it has contained
 * @param faults the reasons why it cannot forward as committed, worst first
 * @param restarting true if the controller has announced that it is about to restart
 */
@RecordBuilder
public record NodeReport(
        Leadership leadership,
        long appliedIndex,
        Optional<CommittedDigest> committed,
        SwitchReport datapath,
        List<PoolReport> pools,
        boolean announced,
        String notAnnouncedReason,
        RouteReport routes,
        String wantsOut,
        boolean wantsIn,
        SortedMap<NodeId, Duration> peers,
        GatewayReport gateways,
        CertificateReport certificates,
        int featureLevel,
        String disk,
        List<Condition> conditions,
        List<Defect> defects,
        List<NodeFault> faults,
        boolean restarting)
        implements NodeReportBuilder.With {
    public NodeReport {
        pools = pools instanceof PoolReportList ? pools : List.copyOf(pools);
        peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
        conditions = List.copyOf(conditions);
        defects = List.copyOf(defects);
        faults = List.copyOf(faults);
    }

    /** Returns true if every pool is verified, except those that a defect keeps from being installed. */
    public boolean settled() {
        return PoolReport.UNCONVERGED.values(poolsById()).stream()
                .allMatch(pool -> pool.state() == InstallState.INSTALLING
                        && defects.stream().anyMatch(defect -> defect.concerns(Defect.Scope.POOL, pool.poolId())));
    }

    /** Returns the first condition with this code. */
    public Optional<Condition> condition(FindingCode code) {
        return conditions.stream().filter(condition -> condition.code() == code).findFirst();
    }

    /** Returns the text of each condition. */
    public List<String> problems() {
        return conditions.stream().map(Condition::text).toList();
    }

    /** Returns true if the node exports the VIP, which must be one that the committed configuration announces. */
    public boolean announces(IpAddress vip) {
        return announced && routes.gap(vip).isEmpty();
    }

    /** Returns the reason why {@link #announces} is false for the VIP. */
    public String whyNotAnnounced(IpAddress vip) {
        return routes.gap(vip).map(RouteGap::reason).orElse(notAnnouncedReason);
    }

    /** Returns the part of the report that does not change with time alone, without the pools. */
    public NodeReport withoutPoolsAndAges() {
        return with().datapath(datapath.withReadBackAge(Duration.ZERO))
                .pools(List.of())
                .peers(new TreeMap<>())
                .build();
    }

    /** Returns this report with these ages. */
    public NodeReport with(SortedMap<NodeId, Duration> peerAges, Duration readBackAge) {
        return with().datapath(datapath.withReadBackAge(readBackAge))
                .peers(peerAges)
                .build();
    }

    /** Returns the pools' reports by ID. */
    public IdMap<PoolReport> poolsById() {
        return PoolReportList.byId(pools);
    }

    /** Returns this report with other pools, without copying them. */
    public NodeReport withPoolsById(IdMap<PoolReport> reports) {
        return withPools(new PoolReportList(reports));
    }
}
