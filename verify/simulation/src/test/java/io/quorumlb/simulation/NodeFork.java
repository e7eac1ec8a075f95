package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.ownership.NodeLink;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.NodeCore;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.HostRoutes;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.Step;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.packet.NeighbourEntry;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.simulated.ovs.SimulatedSwitch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * A copy of a settled node and its switch, whose local inputs change. It is cut off from the world, so any input can
 * change at any point of a run without an exemption from another invariant.
 */
final class NodeFork {
    /** The inputs of the flows that the simulated world keeps constant. */
    enum Input {
        INTERFACE_MAC,
        /** The host gains or loses the address of a member. */
        MEMBER_ADDRESS,
        PORT_NUMBERS,
        ROUTE,
        /** Those of the routers too. */
        NEIGHBOUR_MACS,
        PEER_MACS,
        /** The node's configuration loses or regains a segment. */
        ATTACHMENT,
        CONNTRACK_ROOM
    }

    private static final Duration STEP = Duration.ofMillis(200);
    private static final int STEPS_MAX = 100;
    private static final long NEXT_MAC = 0x100_0000;
    private static final int NEXT_PORT = 100;

    private final SeededRandom dice;
    private final SortedMap<String, Attachment> attachments;
    private final SortedMap<IpAddress, MacAddress> hosts = new TreeMap<>();
    private final List<NodeEvent> inbox = new ArrayList<>();
    private NodeState state;
    private NetworkView network;
    private SimulatedSwitch ovs;

    NodeFork(NodeState original, SeededRandom dice) {
        this.dice = dice;
        this.state = original;
        this.attachments = original.settings().segments();
        this.network = original.network().view().orElseThrow();
        original.neighbours()
                .byKey()
                .forEach((key, known) -> known.learned().ifPresent(mac -> hosts.put(key.address(), mac)));
        this.ovs = copy(original.datapath().snapshot().orElseThrow(), 0);
    }

    /** Changes an input, and checks the node once it has settled. Returns true if its flows changed. */
    boolean change(Input input) {
        SwitchSnapshot before = state.datapath().snapshot().orElseThrow();
        String segment = dice.pick(List.copyOf(attachments.keySet()));
        switch (input) {
            case INTERFACE_MAC ->
                changeInterface(
                        dice.pick(List.copyOf(network.interfaces().keySet())),
                        own -> new InterfaceAddress(own.addresses(), next(own.mac())));
            case MEMBER_ADDRESS -> changeInterface(segment, this::toggleMemberAddress);
            case PORT_NUMBERS -> ovs = copy(before, NEXT_PORT);
            case ROUTE -> changeRoute();
            case NEIGHBOUR_MACS -> hosts.replaceAll((_, mac) -> next(mac));
            case PEER_MACS -> changePeerMacs();
            case ATTACHMENT -> {
                SortedMap<String, Attachment> next = new TreeMap<>(attachments);
                if (state.settings().segments().containsKey(segment)) {
                    next.remove(segment);
                }
                inbox.add(new NodeEvent.AttachmentsChanged(next));
            }
            case CONNTRACK_ROOM -> network = network.withConntrackCrowded(!network.conntrackCrowded());
        }
        perform(new NodeEffect.ReadNetwork());
        audit();
        settle(input);
        RebuildChecks.require(state, "a change of " + input);
        return !FlowDelta.between(
                        before.own(), state.datapath().snapshot().orElseThrow().own())
                .isEmpty();
    }

    /** Delivers the result of the audit in flight, or starts one ahead of its time. */
    private void audit() {
        if (!state.datapath().phase().hasCallInFlight()) {
            var step = new StepContext(state, state.steppedAt());
            step.setDatapath(state.datapath().dumpRequested(step.now));
            state = step.state();
        }
        perform(new NodeEffect.ReadSwitch());
    }

    private static MacAddress next(MacAddress mac) {
        return new MacAddress(mac.value() + NEXT_MAC);
    }

    private void changeInterface(String name, UnaryOperator<InterfaceAddress> change) {
        SortedMap<String, InterfaceAddress> interfaces = new TreeMap<>(network.interfaces());
        interfaces.computeIfPresent(name, (_, own) -> change.apply(own));
        network = new NetworkView(
                interfaces,
                network.neighbours(),
                network.routes(),
                network.sharedLinks(),
                network.conntrackCrowded(),
                network.hostRoutes());
    }

    private InterfaceAddress toggleMemberAddress(InterfaceAddress own) {
        List<IpAddress> members = state.cluster().model().members().values().stream()
                .map(member -> member.key().address())
                .filter(address -> !address.equals(own.primary()))
                .toList();
        SortedSet<IpAddress> addresses = new TreeSet<>(own.addresses());
        if (!addresses.removeAll(members) && !members.isEmpty()) {
            addresses.add(dice.pick(members));
        }
        return new InterfaceAddress(addresses, own.mac());
    }

    private void changeRoute() {
        String uplink = state.settings().uplink().interfaceName();
        SortedMap<InterfacePrefix, Optional<IpAddress>> routes = new TreeMap<>();
        routes.put(
                InterfacePrefix.parse("172.16.%d.0/24".formatted(dice.below(2))),
                Optional.of(SimTopology.address(uplink, 2 + dice.below(2))));
        network = network.withHostRoutes(new HostRoutes(new TreeMap<>(Map.of(uplink, routes)), false));
    }

    private void changePeerMacs() {
        SortedMap<NodeId, SortedMap<String, NodeLink>> peers =
                new TreeMap<>(state.cluster().nodeLinks());
        peers.remove(state.settings().self());
        peers.replaceAll((_, links) -> new TreeMap<>(links));
        peers.values().forEach(links -> links.replaceAll((_, link) -> new NodeLink(next(link.mac()), link.shared())));
        if (!peers.isEmpty()) {
            inbox.add(new NodeEvent.LogAdvanced(
                    state.appliedIndex() + 1,
                    StateMachine.apply(state.cluster(), new Command.SetNodeLinks(peers))
                            .state()));
        }
    }

    private static SimulatedSwitch copy(SwitchSnapshot snapshot, int portOffset) {
        var copy = new SimulatedSwitch(
                new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK),
                snapshot.ports().values().stream()
                        .map(port -> new SwitchPort(port.number() + portOffset, port.name(), port.mac()))
                        .toList());
        SortedMap<Integer, Meter> meters = new TreeMap<>();
        snapshot.meters().forEach((id, installed) -> installed.meter().ifPresent(meter -> meters.put(id, meter)));
        try {
            copy.install(FlowDelta.between(copy.readBack().own(), snapshot.own())
                    .withGroups(new TreeMap<>(), snapshot.groups())
                    .withMeters(new TreeMap<>(), meters));
        } catch (DatapathException e) {
            throw new IllegalStateException(e);
        }
        return copy;
    }

    private void settle(Input input) {
        for (int i = 0; i < STEPS_MAX; i++) {
            Step step =
                    NodeCore.step(state, List.copyOf(inbox), state.steppedAt().plus(STEP), Duration.ZERO, STEP);
            inbox.clear();
            state = step.state();
            step.effects().forEach(this::perform);
            if (RebuildChecks.isSettled(state) && !state.datapath().phase().hasCallInFlight() && knowsNeighbours()) {
                return;
            }
        }
        throw new InvariantViolation(
                Invariant.FLOWS_EQUAL_FULL_REBUILD,
                "%s does not settle after a change of %s; defects: %s"
                        .formatted(state.settings().self(), input, state.defectsInEffect()));
    }

    private boolean knowsNeighbours() {
        return state.neighbours().byKey().entrySet().stream()
                .filter(entry -> entry.getKey().address().family() == IpFamily.IPV4)
                .allMatch(entry -> entry.getValue()
                        .learned()
                        .equals(Optional.of(macOf(entry.getKey().address()))));
    }

    private MacAddress macOf(IpAddress address) {
        return hosts.computeIfAbsent(address, _ -> new MacAddress(0x0600_0000_0000L + hosts.size()));
    }

    /** An outdated entry would make the node repeat its request, and so use up the ARP budget. */
    private void writeNeighbour(NeighbourEntry entry) {
        var neighbours = new TreeMap<>(network.neighbours());
        var macs = new TreeMap<>(neighbours.getOrDefault(entry.interfaceName(), new TreeMap<>()));
        macs.put(entry.address(), entry.mac());
        neighbours.put(entry.interfaceName(), macs);
        network = new NetworkView(
                network.interfaces(),
                neighbours,
                network.routes(),
                network.sharedLinks(),
                network.conntrackCrowded(),
                network.hostRoutes());
    }

    private void perform(NodeEffect effect) {
        try {
            switch (effect) {
                case NodeEffect.ReadSwitch _ -> inbox.add(new NodeEvent.SwitchRead(ovs.readBack(), 0));
                case NodeEffect.ReadPools(var pools) ->
                    inbox.add(new NodeEvent.PoolsRead(pools, ovs.readBack(pools), 0));
                case NodeEffect.ChangeSwitch(var delta) -> {
                    ovs.install(delta);
                    inbox.add(new NodeEvent.SwitchChanged());
                }
                case NodeEffect.ReadNetwork _ -> inbox.add(new NodeEvent.NetworkRead(network));
                case NodeEffect.ReadBarrier _ -> inbox.add(new NodeEvent.BarrierFinished(true));
                case NodeEffect.ResolveNeighbours(var requests) ->
                    inbox.add(new NodeEvent.NeighbourUpdates(requests.stream()
                            .map(request -> new NeighbourUpdate(
                                    request.interfaceName(),
                                    request.target(),
                                    macOf(request.target()),
                                    NeighbourUpdate.Origin.NETWORK))
                            .toList()));
                case NodeEffect.CorrectNeighbour(var entries) -> entries.forEach(this::writeNeighbour);
                default -> {
                    // The copy reaches no peer and no member.
                }
            }
        } catch (DatapathException e) {
            throw new IllegalStateException(e);
        }
    }
}
