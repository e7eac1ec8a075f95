package io.quorumlb.node.core.leader.state;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.gossip.state.RecordVersion;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.install.state.HandoverWatchState;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * The inputs of planning when they were last checked, used to find the changes since.
 *
 * @param conditions the values that affect the plans of all pools
 * @param cluster the committed state
 * @param probes this node's probe states
 * @param deleted the deleted members that are still probed
 * @param handovers this node's progress with the handovers
 * @param held the version of each peer's record
 * @param fresh the probe intervals for which each peer's observations were fresh
 */
public record PlanningBasis(
        List<Object> conditions,
        ClusterState cluster,
        IdMap<MemberProbe> probes,
        IdMap<Member> deleted,
        IdMap<HandoverWatchState.Progress> handovers,
        SortedMap<NodeId, RecordVersion> held,
        SortedMap<NodeId, SortedSet<Duration>> fresh) {}
