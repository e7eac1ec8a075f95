package io.quorumlb.ovs.pipeline.fragment;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.SlotFormula;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.fragment.Priorities.FragmentDropPriority;
import io.quorumlb.ovs.pipeline.ingress.IngressFlows;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.layout.Registers;
import io.quorumlb.ovs.pipeline.limit.ControllerLimit;
import io.quorumlb.ovs.pipeline.listener.ListenerSelection;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.ConntrackState;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.RegisterFlags;
import io.quorumlb.ovs.pipeline.priority.ClientHopPriority;
import io.quorumlb.ovs.pipeline.priority.EgressPriority;
import io.quorumlb.ovs.pipeline.priority.IngressPriority;
import io.quorumlb.ovs.pipeline.priority.ReturnEgressPriority;
import io.quorumlb.ovs.pipeline.priority.SendCopyPriority;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Sends the fragments of the listeners that accept them to the controller. The reassembled packet passes the whole
 * pipeline like any other, but with a flag, which returns it to the controller before it would leave.
 *
 * <p>Fragments to a source address are always reassembled, by conntrack on the kernel datapath. A member keeps one path
 * MTU for that address, so a single client can make it fragment its responses to all.
 */
public final class FragmentFlows {
    /** The meters that drop fragments. */
    public static final List<Meter> METERS = Stream.of(
                    ControllerLimit.REQUEST_FRAGMENTS,
                    ControllerLimit.REPLY_FRAGMENTS,
                    ControllerLimit.RELAYED_FRAGMENTS,
                    ControllerLimit.SOURCE_FRAGMENTS)
            .flatMap(ControllerLimit::meters)
            .toList();

    private static final RegisterFlags REASSEMBLED = Registers.PATH.on(Registers.REASSEMBLED);
    private static final Action TO_CONTROLLER = new Action.Controller(0xffff);
    private static final int LATER_FRAGMENT = 3;

    /** The metadata of a packet's arrival, which keeps overflow from being sent back. */
    private static final List<Field> INGRESS_FIELDS = List.of(Field.TUN_DST);

    /** The registers that the egress tables and a connection's copy read. */
    private static final List<Field> EGRESS_REGISTERS =
            List.of(Field.REG2, Field.REG3, ConnectionState.OPERATION.register(), Registers.OUT_PORT);

    /** These carry a copy's label through the controller, which decodes only 32-bit registers from a packet-in. */
    private static final List<Field> LABEL_WORDS = List.of(Field.REG0, Field.REG1, Field.REG4, Field.REG5);

    private final SwitchIntent intent;
    private final FlowList flows;

    private FragmentFlows(SwitchIntent intent, FlowList flows) {
        this.intent = intent;
        this.flows = flows;
    }

    /** Adds all flows. They belong to no pool, because a fragment has only addresses, which pools can share. */
    public static void add(SwitchIntent intent, FlowList flows) {
        var fragments = new FragmentFlows(intent, flows);
        if (intent.usesSourceNat()) {
            intent.segments().values().forEach(fragments::addSources);
        }
        if (!intent.fragments().isEmpty()) {
            intent.listeners().stream()
                    .filter(listener -> intent.fragments().contains(listener.id()))
                    .forEach(fragments::addListener);
            intent.replication().ifPresent(fragments::addPeers);
            fragments.addExits(
                    EgressPriority.REASSEMBLED, ReturnEgressPriority.REASSEMBLED, ClientHopPriority.REASSEMBLED);
        } else if (intent.usesSourceNat() && intent.datapath() == DatapathType.NETDEV) {
            fragments.addExits(ClientHopPriority.REASSEMBLED);
        } else {
            return;
        }
        flows.addTables(Feature.FRAGMENT);
        for (Cookie.Kind kind : List.of(Cookie.Kind.FRAGMENT, Cookie.Kind.REASSEMBLY_FAILED)) {
            flows.add(FragmentDropPriority.COUNT, Match.of().with(Field.REG13, kind.code()), Cookie.of(kind, 0, 0));
        }
    }

    /** Linux fragments the packet again on output, into parts no larger than those that it received. */
    private void addSources(SegmentPort segment) {
        Port port = segment.port();
        boolean kernel = intent.datapath() == DatapathType.SYSTEM;
        Stream.concat(segment.sources().stream(), segment.peerSources().stream())
                .forEach(source -> {
                    Match match = Headers.to(fragments(port, source), source);
                    if (kernel) {
                        flows.add(
                                IngressPriority.SOURCE_FRAGMENT,
                                match,
                                Cookie.of(Cookie.Kind.REASSEMBLE, 0, 0),
                                Instruction.ApplyActions.of(
                                        new Action.Conntrack(intent.zones().memberSide(), PipelineTable.INGRESS.id())));
                    } else {
                        reassemble(IngressPriority.SOURCE_FRAGMENT, match, ControllerLimit.SOURCE_FRAGMENTS);
                    }
                });
        if (!kernel && !segment.routed()) {
            segment.relayed().forEach((source, owner) -> addRelay(port, source, owner));
        }
    }

    /** The whole reply would exceed the link's MTU. It is tracked once its lookup has failed. */
    private void addRelay(Port port, IpAddress source, MacAddress owner) {
        intercept(
                IngressPriority.RELAY_REASSEMBLED,
                Headers.to(IngressFlows.toNode(port, source.family()), source)
                        .with(Field.CT_STATE, ConntrackState.TRACKED, ConntrackState.TRACKED),
                new Action.DecTtl(),
                new Action.SetField(Field.ETH_SRC, port.mac().value()),
                new Action.SetField(Field.ETH_DST, owner.value()),
                new Action.SetField(Registers.OUT_PORT, port.number()),
                TO_CONTROLLER);
    }

    private void addListener(ServedListener listener) {
        IpAddress vip = listener.vip();
        List<Port> dedicated = intent.segments().values().stream()
                .map(SegmentPort::port)
                .filter(port -> !port.shared())
                .toList();
        Stream.concat(Stream.of(intent.portOf(vip)), dedicated.stream())
                .forEach(port -> reassemble(
                        IngressPriority.REQUEST_FRAGMENT,
                        Headers.to(fragments(port, vip), vip),
                        ControllerLimit.REQUEST_FRAGMENTS));
        listener.pools().stream().flatMap(id -> intent.pool(id).stream()).forEach(pool -> {
            if (pool.forwarding() == Forwarding.NAT) {
                pool.members().forEach(this::addReplies);
            } else if (pool.forwarding() != Forwarding.SOURCE_NAT) {
                // These replies are only routed, which needs no ports.
                flows.addForVip(
                        vip,
                        () -> dedicated.forEach(port -> flows.add(
                                IngressPriority.ROUTED_FRAGMENT,
                                Headers.from(fragments(port, vip), vip),
                                Cookie.of(Cookie.Kind.DIRECT_REPLY, 0, 0),
                                goTo(PipelineTable.RETURN_EGRESS))));
            }
        });
    }

    private void addReplies(ServedMember member) {
        SegmentPort segment = intent.segments().get(member.segment());
        if (segment != null) {
            reassemble(
                    IngressPriority.REPLY_FRAGMENT,
                    Headers.from(fragments(segment.port(), member.address()), member.address()),
                    ControllerLimit.REPLY_FRAGMENTS);
        }
    }

    private static Match fragments(Port port, IpAddress address) {
        return Headers.fragment(IngressFlows.toNode(port, address.family()));
    }

    private void addPeers(Replication replication) {
        for (IpFamily family : IpFamily.values()) {
            for (Replication.Peer peer : replication.senders()) {
                reassemble(
                        IngressPriority.RELAYED_FRAGMENT,
                        Headers.ip(family)
                                .with(Field.IP_FRAG, LATER_FRAGMENT)
                                .with(Field.IN_PORT, peer.port())
                                .with(Field.ETH_SRC, peer.remote().value())
                                .with(Field.ETH_DST, peer.local().value()),
                        ControllerLimit.RELAYED_FRAGMENTS);
            }
            if (!replication.receivers().isEmpty()) {
                intercept(
                        SendCopyPriority.REASSEMBLED,
                        Headers.transport(family, Protocol.UDP),
                        new ActionList(IntStream.range(0, LABEL_WORDS.size())
                                        .<Action>mapToObj(word -> new Action.Move(
                                                ConnectionState.LABEL,
                                                word * Integer.SIZE,
                                                LABEL_WORDS.get(word),
                                                0,
                                                Integer.SIZE))
                                        .toList())
                                .then(TO_CONTROLLER)
                                .cloned());
            }
        }
    }

    private void reassemble(Priority priority, Match match, ControllerLimit limit) {
        ActionList meters = limit == ControllerLimit.REPLY_FRAGMENTS ? limit.byDestination() : limit.bySource();
        flows.add(
                priority,
                match,
                Cookie.of(Cookie.Kind.REASSEMBLE, 0, limit.total().id()),
                meters.then(TO_CONTROLLER).apply());
    }

    private void addExits(Priority... exits) {
        for (Priority exit : exits) {
            intercept(exit, Match.of(), TO_CONTROLLER);
        }
    }

    private void intercept(Priority priority, Match packets, Action... actions) {
        flows.add(
                priority,
                REASSEMBLED.in(packets),
                Cookie.of(Cookie.Kind.REFRAGMENT, 0, priority.table().id()),
                Instruction.ApplyActions.of(actions));
    }

    /** Returns true if a packet-in's fragment came from another node. */
    public static boolean isRelayed(long cookie) {
        return Cookie.object(cookie)
                == ControllerLimit.RELAYED_FRAGMENTS.total().id();
    }

    /** Returns true if the other parts of a packet-in's fragment may have reached another node. */
    public static boolean mayBeSeparated(long cookie) {
        return !isRelayed(cookie)
                && Cookie.object(cookie)
                        != ControllerLimit.SOURCE_FRAGMENTS.total().id();
    }

    /** Returns the table that has returned a reassembled packet. */
    public static int exitTable(long cookie) {
        return Cookie.object(cookie);
    }

    /** Returns true if a client's packet belongs to a listener that forwards fragments. */
    public static boolean accepts(SwitchIntent intent, Tuple request) {
        return ListenerSelection.of(intent, request)
                .filter(listener -> intent.fragments().contains(listener.id()))
                .isPresent();
    }

    /** Returns the actions that send a reassembled packet through the pipeline. It bypasses nftables, so they mark it. */
    public static List<Action> enter(Tuple packet) {
        return List.of(
                new Action.SetField(Field.PKT_MARK, SlotFormula.mark(packet) & Field.PKT_MARK.fullMask()),
                REASSEMBLED.set(),
                new Action.Resubmit(PipelineTable.INGRESS.id()));
    }

    /** Returns the actions that restore the metadata of a packet's arrival. */
    public static List<Action> restoreArrival(ToLongFunction<Field> registers) {
        return restore(INGRESS_FIELDS, registers);
    }

    /** Returns the actions with which the parts of a returned packet continue from its {@link #exitTable}. */
    public static List<Action> resume(int table, ToLongFunction<Field> registers) {
        if (table == PipelineTable.INGRESS.id()) {
            return List.of(new Action.Output((int) registers.applyAsLong(Registers.OUT_PORT)));
        }
        var actions = new ActionList(restoreArrival(registers)).then(restore(EGRESS_REGISTERS, registers));
        if (table == PipelineTable.SEND_COPY.id()) {
            long[] words = LABEL_WORDS.stream().mapToLong(registers).toArray();
            actions = actions.then(Action.SetField.wide(
                    ConnectionState.LABEL, words[3] << Integer.SIZE | words[2], words[1] << Integer.SIZE | words[0]));
        }
        return actions.then(new Action.Resubmit(table)).actions();
    }

    private static List<Action> restore(List<Field> fields, ToLongFunction<Field> registers) {
        return fields.stream()
                .filter(field -> registers.applyAsLong(field) != 0)
                .<Action>map(field -> new Action.SetField(field, registers.applyAsLong(field)))
                .toList();
    }

    /** Returns the action that restores the flag of a packet that re-enters the pipeline, from its earlier registers. */
    public static Action restoreFlag(ToLongFunction<Field> registers) {
        return new Action.SetField(
                REASSEMBLED.register(), registers.applyAsLong(REASSEMBLED.register()), REASSEMBLED.mask());
    }

    /** Returns the actions that count a packet as dropped, for {@code FRAGMENT} or {@code REASSEMBLY_FAILED}. */
    public static List<Action> count(Cookie.Kind kind) {
        return List.of(
                new Action.SetField(Field.REG13, kind.code()), new Action.Resubmit(PipelineTable.FRAGMENT_DROP.id()));
    }

    /** Returns true if the switch has dropped fragments for a VIP since its flows were installed. */
    public static boolean hasDropped(SwitchIntent intent, SwitchSnapshot snapshot, IpAddress vip) {
        InstalledFlow drop = snapshot.shared()
                .get(IngressPriority.FRAGMENT_DROP.key(Headers.to(fragments(intent.portOf(vip), vip), vip)));
        return drop != null && drop.packets() > 0;
    }
}
