package io.quorumlb.node.core.state;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.state.probe.MemberProbe;
import io.quorumlb.node.core.state.record.RecordVersion;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * What a look was made from.
 *
 * @param cluster what was committed
 * @param leadership who led
 * @param probes this node's own
 * @param held how much was held of each node's record
 * @param fresh of which intervals of probes each node's observations counted
 * @param turnOf the last pool that was looked at in turn
 * @param turnAt when that was
 * @param members how many members were looked at
 */
public record PlanningBasis(
        ClusterState cluster,
        Leadership leadership,
        IdMap<MemberProbe> probes,
        SortedMap<NodeId, RecordVersion> held,
        SortedMap<NodeId, SortedSet<Duration>> fresh,
        int turnOf,
        MonotonicTime turnAt,
        int members) {}
