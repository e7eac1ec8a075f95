package io.quorumlb.ovs.pipeline;

import static io.quorumlb.ovs.pipeline.Pipeline.goTo;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.SourceNatState.Stage;
import io.quorumlb.ovs.pipeline.SwitchIntent.Port;
import io.quorumlb.ovs.pipeline.SwitchIntent.SegmentPort;
import io.quorumlb.ovs.pipeline.SwitchIntent.SegmentVip;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Passes a packet of an unknown source NAT connection to the nodes that may have it: the previous owners of a VIP that
 * has moved, the owner if the packet reached another node, and all peers for an ICMP error.
 *
 * <p>A peer forwards the packet if it knows the connection, and otherwise returns it. The first node then restores it
 * and opens a connection itself. A very low TTL marks these packets, because a peer's host can be a client with the same
 * MAC address. The TTL falls at every hop and a returned packet is never passed on, so nodes that disagree about the
 * ownership cannot form a loop.
 */
final class SourceNatPeerFlows {
    /** A packet that only its receiver looks up. */
    static final int DIRECT_TTL = 1;

    /** A packet that no peer knows. */
    private static final int RETURNED_TTL = 0;

    /** A packet at the most recent previous owner. Older ones receive it with a lower TTL. */
    private static final int FIRST_TTL = 4;

    private static final int LAST_TTL = DIRECT_TTL + 1;

    /** The TTL with which a peer's packet continues to the member. */
    private static final int RESTORED_TTL = 64;

    private static final int SYN = 0x02;
    private static final long COOKIE = Cookie.of(Cookie.Kind.PEER, 0, 0);

    private final SwitchIntent intent;
    private final boolean severalSources;
    private final FlowList flows;

    SourceNatPeerFlows(SwitchIntent intent, boolean severalSources, FlowList flows) {
        this.intent = intent;
        this.severalSources = severalSources;
        this.flows = flows;
    }

    void add() {
        addClassification();
        for (IpFamily family : IpFamily.values()) {
            addReturns(family);
        }
        SortedSet<IpAddress> vips = new TreeSet<>();
        SortedSet<IpAddress> withOtherModes = new TreeSet<>();
        intent.listeners()
                .forEach(listener -> (intent.forwardingOf(listener) == Forwarding.SOURCE_NAT ? vips : withOtherModes)
                        .add(listener.vip()));
        for (IpAddress vip : vips) {
            addErrors(vip, withOtherModes.contains(vip));
            intent.segmentOf(vip).ifPresent(segment -> addOwnership(segment, vip));
        }
    }

    /** Checks the TTL before the sender, so that the datapath needs no flow per client MAC address. */
    private void addClassification() {
        List<Action> toMember = SourceNatState.loadMember(severalSources);
        for (IpFamily family : IpFamily.values()) {
            for (int ttl = RETURNED_TTL; ttl <= FIRST_TTL; ttl++) {
                flows.add(
                        PipelineTable.CONNECTION,
                        300,
                        withTtl(Headers.ip(family), ttl),
                        COOKIE,
                        goTo(PipelineTable.FROM_PEER));
            }
            for (SegmentPort segment : intent.segments().values()) {
                for (MacAddress peer : segment.peers()) {
                    Match fromPeer = onPort(Headers.ip(family), segment.port()).with(Field.ETH_SRC, peer.value());
                    List<Action> restore = new ArrayList<>(toMember);
                    restore.add(Stage.FROM_PEER.set());
                    restore.add(new Action.SetField(Field.IP_TTL, RESTORED_TTL));
                    classify(210, SourceNatState.known(fromPeer), restore, PipelineTable.DRAIN);
                    classify(200, fromPeer, List.of(Stage.FROM_PEER.set()), PipelineTable.UNKNOWN_CONNECTION);
                }
            }
            // An expiring packet of a client must not open a connection.
            EgressFlows.dropExpired(PipelineTable.FROM_PEER, 150, Headers.ip(family), flows);
        }
        classify(100, SourceNatState.known(Match.of()), toMember, PipelineTable.DRAIN);
        classify(10, Match.of(), List.of(), PipelineTable.UNKNOWN_CONNECTION);
    }

    private void classify(int priority, Match match, List<Action> actions, PipelineTable next) {
        flows.add(PipelineTable.FROM_PEER, priority, match, COOKIE, new Instruction.ApplyActions(actions), goTo(next));
    }

    /** Returns a peer's unknown packets, and opens a connection for those that a peer has returned. */
    private void addReturns(IpFamily family) {
        Match fromPeer = Stage.FROM_PEER.of(Headers.ip(family));
        // Every peer gets a copy of an unknown ICMP error, so this drop is expected and not counted.
        flows.add(PipelineTable.UNKNOWN_CONNECTION, 340, Stage.FROM_PEER.of(Headers.icmp(family)), COOKIE);
        add(
                330,
                SourceNatState.valid(withTtl(fromPeer, RETURNED_TTL), 0),
                List.of(new Action.Conntrack(intent.zones().memberSide(), PipelineTable.RETURNED.id())));
        flows.add(PipelineTable.UNKNOWN_CONNECTION, 320, withTtl(fromPeer, RETURNED_TTL), SourceNatFlows.NO_CONNECTION);
        for (SegmentPort segment : intent.segments().values()) {
            Port port = segment.port();
            add(200, onPort(fromPeer, port), send(port, new Action.Move(Field.ETH_SRC, Field.ETH_DST), RETURNED_TTL));
        }
        flows.add(
                PipelineTable.RETURNED,
                100,
                Headers.ip(family).with(Field.CT_MARK, SourceNatState.PASSED_ON, SourceNatState.PASSED_ON),
                COOKIE,
                new Instruction.ApplyActions(SourceNatState.restoreSender()),
                goTo(PipelineTable.NEW_CONNECTION));
    }

    private void addOwnership(SegmentPort segment, IpAddress vip) {
        Port port = segment.port();
        SegmentVip ownership = Objects.requireNonNull(segment.vips().get(vip));
        Optional<MacAddress> previous = ownership.previousMac().filter(mac -> !mac.equals(port.mac()));
        Optional<MacAddress> owner = ownership.ownerMac().filter(mac -> !mac.equals(port.mac()));
        Match passedOn = Stage.FROM_PEER.of(Headers.to(onPort(Headers.ip(vip.family()), port), vip));
        for (int ttl = FIRST_TTL; ttl >= LAST_TTL; ttl--) {
            if (previous.isPresent() && ttl > LAST_TTL) {
                add(210, withTtl(passedOn, ttl), send(port, to(previous.get()), ttl - 1));
            } else if (owner.isPresent() && ttl < FIRST_TTL) {
                // The sender is another previous owner, but only the owner can restore the packet.
                add(210, withTtl(passedOn, ttl), send(port, to(owner.get()), RETURNED_TTL));
            }
        }
        if (owner.isPresent()) {
            passUnknownTo(port, vip, owner.get(), DIRECT_TTL);
        } else {
            previous.ifPresent(mac -> passUnknownTo(port, vip, mac, FIRST_TTL));
        }
    }

    /** A SYN opens a connection where it arrives. Any other unknown packet goes to the peer first. */
    private void passUnknownTo(Port port, IpAddress vip, MacAddress peer, int ttl) {
        List<Action> actions = new ArrayList<>();
        actions.add(SourceNatState.commit(intent.zones().memberSide(), SourceNatState.saveSender()));
        actions.addAll(send(port, to(peer), ttl));
        for (Match packets : List.of(
                Headers.transport(vip.family(), Protocol.TCP).with(Field.TCP_FLAGS, 0, SYN),
                Headers.transport(vip.family(), Protocol.UDP))) {
            add(100, Stage.NONE.of(Headers.to(onPort(packets, port), vip)), actions);
        }
    }

    /**
     * An ICMP error comes from a router's address, so ECMP can deliver it to any node.
     *
     * @param otherModes whether the VIP also has listeners that handle errors without conntrack
     */
    private void addErrors(IpAddress vip, boolean otherModes) {
        for (Match error : ResponderFlows.errors(vip.family())) {
            flows.add(
                    PipelineTable.ECHO,
                    300,
                    Stage.NONE.of(Headers.to(error, vip)),
                    SourceNatFlows.COOKIE,
                    Instruction.ApplyActions.of(
                            new Action.Conntrack(intent.zones().clientSide(), PipelineTable.CONNECTION.id())));
        }
        List<Action> actions = new ArrayList<>();
        if (otherModes) {
            actions.addAll(List.of(Stage.LOCAL.set(), new Action.Resubmit(PipelineTable.ECHO.id())));
        }
        peerSegment(vip).ifPresent(segment -> {
            actions.add(new Action.ToMeter(ResponderFlows.ERROR_METER.id()));
            segment.peers().forEach(peer -> actions.addAll(send(segment.port(), to(peer), DIRECT_TTL)));
        });
        flows.add(
                PipelineTable.UNKNOWN_CONNECTION,
                100,
                Headers.to(Headers.icmp(vip.family()), vip),
                actions.isEmpty() ? SourceNatFlows.NO_CONNECTION : COOKIE,
                new Instruction.ApplyActions(actions));
    }

    /** Returns a segment in which the peers' switches receive a VIP's packets. A shared link receives only its own. */
    private Optional<SegmentPort> peerSegment(IpAddress vip) {
        int arrival = intent.portOf(vip).number();
        return Stream.concat(
                        intent.segments().values().stream()
                                .filter(segment -> segment.port().number() == arrival),
                        intent.segments().values().stream()
                                .filter(segment -> !segment.port().shared()))
                .filter(segment -> !segment.peers().isEmpty())
                .findFirst();
    }

    private static List<Action> send(Port port, Action setDestination, int ttl) {
        List<Action> actions = new ArrayList<>();
        actions.add(setDestination);
        actions.add(new Action.SetField(Field.ETH_SRC, port.mac().value()));
        actions.add(new Action.SetField(Field.IP_TTL, ttl));
        actions.addAll(EgressFlows.output(port));
        return actions;
    }

    private static Action to(MacAddress peer) {
        return new Action.SetField(Field.ETH_DST, peer.value());
    }

    private static Match onPort(Match packets, Port port) {
        return packets.with(Field.IN_PORT, port.number());
    }

    private static Match withTtl(Match packets, int ttl) {
        return packets.with(Field.IP_TTL, ttl);
    }

    private void add(int priority, Match match, List<Action> actions) {
        flows.add(PipelineTable.UNKNOWN_CONNECTION, priority, match, COOKIE, new Instruction.ApplyActions(actions));
    }
}
