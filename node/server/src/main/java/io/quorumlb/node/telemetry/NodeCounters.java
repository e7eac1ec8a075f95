package io.quorumlb.node.telemetry;

import io.quorumlb.consensus.log.LogStats;
import io.quorumlb.node.core.install.state.TrafficView;
import io.quorumlb.node.core.network.state.NeighbourView;
import io.quorumlb.node.core.report.NodeHealth;
import io.quorumlb.node.core.report.PoolHealth;
import io.quorumlb.node.core.report.PoolMembers;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.ovs.pipeline.counter.TrackedConnections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The counters and views of the node's components. Counters start at process start; each scrape reads them, from any
 * thread.
 *
 * @param peersRefused rejected peer calls, by reason; the set of reasons is small and fixed
 * @param gossipSent gossip messages sent to peers
 * @param gossipSentBytes the total size of those messages
 * @param gossipDropped gossip messages replaced by a newer one before they were sent
 * @param eventsRefused peer messages rejected because the inbox was full
 * @param probesRefused probes skipped because too many were in flight
 * @param rechecksRefused out-of-schedule probes skipped because there were too many
 * @param neighbours the neighbour table
 * @param neighbourChanges changes of a neighbour's MAC address
 * @param traffic the switch's counters; empty until they are first read
 * @param framesFailed gateway announcements that the switch did not accept
 * @param packetsRejected packets rejected because their pool has no eligible members
 * @param errorsForwarded ICMP errors forwarded to members and clients
 * @param pools the number of eligible members in each pool
 * @param services the status of each listener
 * @param poolStatuses the status of each pool and its members
 * @param nodes the forwarding status of each node
 * @param tracked the number of conntrack entries
 * @param events operator events, by code; the set of codes is small and fixed
 * @param log the statistics of the local Raft replica
 * @param lastCommitMillis the commit time of the latest known change, in Unix milliseconds; 0 before the first
 */
public record NodeCounters(
        Supplier<SortedMap<String, Long>> peersRefused,
        LongSupplier gossipSent,
        LongSupplier gossipSentBytes,
        LongSupplier gossipDropped,
        LongSupplier eventsRefused,
        LongSupplier probesRefused,
        LongSupplier rechecksRefused,
        Supplier<List<NeighbourView>> neighbours,
        LongSupplier neighbourChanges,
        Supplier<Optional<TrafficView>> traffic,
        LongSupplier framesFailed,
        LongSupplier packetsRejected,
        LongSupplier errorsForwarded,
        Supplier<List<PoolMembers>> pools,
        Supplier<List<ServiceHealth>> services,
        Supplier<List<PoolHealth>> poolStatuses,
        Supplier<List<NodeHealth>> nodes,
        Supplier<TrackedConnections> tracked,
        Supplier<SortedMap<String, Long>> events,
        Supplier<LogStats> log,
        LongSupplier lastCommitMillis) {}
