package io.quorumlb.node.core.state.record;

import io.quorumlb.consensus.log.Leadership;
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
 * What a node says of itself.
 *
 * @param leadership its part in the log
 * @param appliedIndex last log entry applied
 * @param committed what all that is committed amounted to when the node looked last
 * @param datapath its switch
 * @param pools each pool, by id
 * @param announced true while it exports at least one VIP over an Established BGP session
 * @param notAnnouncedReason why not, or empty
 * @param routes its BGP sessions and the VIPs that they do not export
 * @param wantsOut why the node wants to be taken out of service; empty if it wants to serve
 * @param wantsIn true while the node is out of service and has seen enough to return
 * @param peers age of the last record of each other node that was heard of
 * @param gateways what it says about gateways
 * @param certificates until when they are good, and how the node speaks with the others
 * @param featureLevel the highest that its version knows; 0 for the versions that did not say
 * @param disk tells the folder of its log from any other; empty for the versions that did not say
 * @param problems what an operator should look at, one sentence each
 * @param defects the exceptions that it has contained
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
        List<String> problems,
        List<Defect> defects)
        implements NodeReportBuilder.With {
    private static final String STOPPED = "has stopped: ";

    /** Copies the collections. */
    public NodeReport {
        pools = List.copyOf(pools);
        peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
        problems = List.copyOf(problems);
        defects = List.copyOf(defects);
    }

    /** Returns true if every pool is verified, except those that a defect keeps from being installed. */
    public boolean settled() {
        return pools.stream()
                .allMatch(pool -> pool.state() == InstallState.CONVERGED
                        || (pool.state() == InstallState.INSTALLING
                                && defects.stream()
                                        .anyMatch(defect -> defect.concerns(Defect.Scope.POOL, pool.poolId()))));
    }

    /** Returns the problem of a node that is about to end, which the others remember. */
    public static String stopped(String reason) {
        return STOPPED + reason;
    }

    /** Returns why the node has ended, if it could still say so. */
    public Optional<String> stopped() {
        return problems.stream().filter(problem -> problem.startsWith(STOPPED)).findFirst();
    }

    /** Returns true if the node exports the VIP, which must be one that the committed configuration announces. */
    public boolean announces(IpAddress vip) {
        return announced && routes.gap(vip).isEmpty();
    }

    /** Returns what of it does not change by time alone, without the pools. */
    public NodeReport lasting() {
        return with().datapath(datapath.withReadBackAge(Duration.ZERO))
                .pools(List.of())
                .peers(new TreeMap<>())
                .build();
    }

    /** Returns this report with these ages. */
    NodeReport with(SortedMap<NodeId, Duration> peerAges, Duration readBackAge) {
        return with().datapath(datapath.withReadBackAge(readBackAge))
                .peers(peerAges)
                .build();
    }
}
