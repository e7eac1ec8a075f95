package io.quorumlb.node.core.leader.state;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.gossip.state.RecordVersion;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * The inputs of a planning scan, used to find the changes since.
 *
 * @param cluster the committed state
 * @param leadership the leadership
 * @param probes this node's probe states
 * @param held the version of each peer's record
 * @param fresh the probe intervals for which each node's observations were fresh
 * @param cursor the last pool that was scanned round-robin
 * @param cursorMovedAt the time of that round-robin step
 * @param members the number of members scanned
 */
public record PlanningBasis(
        ClusterState cluster,
        Leadership leadership,
        IdMap<MemberProbe> probes,
        SortedMap<NodeId, RecordVersion> held,
        SortedMap<NodeId, SortedSet<Duration>> fresh,
        int cursor,
        MonotonicTime cursorMovedAt,
        int members) {}
