package io.quorumlb.simulation;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.packet.ArpFrame;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The planted bugs of VIP ownership, for one node. */
final class VipBugs {
    /** Ends after the last regular advertisement, which is sent at 10 s. */
    private static final Duration FIRST_SEQUENCE = Duration.ofMillis(10_500);

    private final SortedMap<Long, MonotonicTime> firstAnnouncements = new TreeMap<>();

    static NodeEffect withoutFrames(NodeEffect effect, Predicate<AddressFrame> dropped) {
        return effect instanceof NodeEffect.SendFrames(int port, var frames)
                ? new NodeEffect.SendFrames(
                        port, frames.stream().filter(dropped.negate()).toList())
                : effect;
    }

    NodeEffect withoutRepeatedAnnouncements(SimNode node, NodeEffect effect) {
        return withoutFrames(
                effect,
                frame -> frame instanceof ArpFrame arp
                        && node.state()
                                .cluster()
                                .ownership()
                                .owner(arp.sender())
                                .map(owner -> firstAnnouncements.computeIfAbsent(owner.revision(), _ -> node.now()))
                                .filter(first -> node.now().reached(first.plus(FIRST_SEQUENCE)))
                                .isPresent());
    }

    static void failBackWithGateways(SimNode node, NodeEffect effect) {
        if (effect instanceof NodeEffect.Propose(Command.AssignGateways(var before, var moved, String _))
                && moved.isEmpty()
                && !before.isEmpty()) {
            var _ = node.log()
                    .propose(allVipsTo(node.state().cluster(), before.firstKey().home()));
        }
    }

    static List<NodeEvent> takeOverWithoutLeader(SimNode node, List<NodeEvent> events) {
        if (events.stream().noneMatch(event -> event instanceof NodeEvent.LeadershipChanged(Leadership.Searching _))) {
            return events;
        }
        ClusterState state = node.state().cluster();
        var takeover = new NodeEvent.LogAdvanced(
                node.state().appliedIndex(),
                StateMachine.apply(state, allVipsTo(state, node.id)).state());
        return Stream.concat(Stream.of(takeover), events.stream()).toList();
    }

    private static Command allVipsTo(ClusterState state, NodeId owner) {
        return new Command.AssignVips(
                state.vipOwners().keySet().stream()
                        .map(vip -> VipAssignment.move(vip, owner))
                        .toList(),
                "planted");
    }

    /** Removes the ARP requests for gateway addresses. */
    static NodeEffect withoutGatewayPolls(SimNode node, NodeEffect effect) {
        return effect instanceof NodeEffect.ResolveNeighbours(var requests)
                ? new NodeEffect.ResolveNeighbours(requests.stream()
                        .filter(request -> node.state().cluster().model().segments().values().stream()
                                .allMatch(segment ->
                                        segment.nodeWith(request.target()).isEmpty()))
                        .toList())
                : effect;
    }
}
