package io.quorumlb.ovs.install;

import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.openflow.PacketInResponse;
import io.quorumlb.ovs.packet.IpFragment;
import io.quorumlb.ovs.packet.TransportFrame;
import io.quorumlb.ovs.pipeline.fragment.FragmentFlows;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.limit.ControllerLimit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * Reassembles fragmented packets, sends them through the switch's pipeline, and fragments the result. The node with a
 * packet's first fragment reassembles it; a node that receives only later ones passes them to all its peers. Thread-safe.
 */
final class FragmentForwarder {
    /** Bounds the multiplication of stray fragments in a large cluster, for a group of senders. All get twice that. */
    static final int RELAYED_FRAMES_PER_SECOND = 10_000;

    /** Spreads the counting after a flood, whose packets all expire at once. */
    private static final int COUNTED_MAX = 16;

    private static final int ETHERNET_MIN_BYTES = 60;
    private static final long SECOND_NANOS = 1_000_000_000;

    private final ReassemblyBuffer<Arrival> buffer = new ReassemblyBuffer<>();
    private final int[] relayedByGroup = new int[ControllerLimit.GROUPS];
    private long relaySecond;
    private int relayedFrames;

    /** The port on which a first fragment arrived, and the actions that restore its metadata. */
    private record Arrival(int port, List<Action> restore) {}

    /** Handles a fragment from a port. */
    synchronized List<PacketInResponse> onFragment(IncomingFrame received, SwitchIntent intent, long nowNanos) {
        Optional<IpFragment> fragment = IpFragment.parse(received.frame());
        if (fragment.isEmpty()) {
            return List.of(count(Cookie.Kind.REASSEMBLY_FAILED));
        }
        List<PacketInResponse> responses = new ArrayList<>();
        buffer.add(
                        fragment.get(),
                        new Arrival(received.port(), FragmentFlows.restoreArrival(received::register)),
                        nowNanos)
                .ifPresent(packet -> responses.add(enter(packet.arrival(), IpFragment.join(packet.parts()), intent)));
        if (FragmentFlows.mayBeSeparated(received.cookie())
                && buffer.lacksFirst(fragment.get().packet())) {
            intent.replication()
                    .ifPresent(
                            replication -> responses.addAll(relay(fragment.get(), replication.receivers(), nowNanos)));
        }
        responses.addAll(Collections.nCopies(buffer.takeFailures(COUNTED_MAX), count(Cookie.Kind.REASSEMBLY_FAILED)));
        return Collections.unmodifiableList(responses);
    }

    private List<OutgoingFrame> relay(IpFragment fragment, List<Replication.Peer> peers, long nowNanos) {
        if (nowNanos / SECOND_NANOS != relaySecond) {
            relaySecond = nowNanos / SECOND_NANOS;
            relayedFrames = 0;
            Arrays.fill(relayedByGroup, 0);
        }
        int group = ControllerLimit.groupOf(fragment.packet().source());
        if (peers.isEmpty()
                || relayedByGroup[group] + peers.size() > RELAYED_FRAMES_PER_SECOND
                || relayedFrames + peers.size() > 2 * RELAYED_FRAMES_PER_SECOND) {
            return List.of();
        }
        relayedByGroup[group] += peers.size();
        relayedFrames += peers.size();
        List<Action> send = peers.stream().flatMap(peer -> peer.send().stream()).toList();
        // A full-size fragment leaves no room for a tunnel's headers.
        boolean tunnelled = peers.stream().anyMatch(peer -> peer.tunnel().isPresent());
        return (tunnelled ? fragment.split() : List.of(fragment.frame()))
                .stream().map(frame -> new OutgoingFrame(frame, send)).toList();
    }

    /** The listener of a {@code nat} pool's reply is known only after its translation, so {@link #onExit} checks that. */
    private static PacketInResponse enter(Arrival arrival, byte[] whole, SwitchIntent intent) {
        Optional<Tuple> parsed = tuple(whole);
        if (parsed.isEmpty()) {
            return count(Cookie.Kind.REASSEMBLY_FAILED);
        }
        Tuple packet = parsed.get();
        boolean request =
                intent.listeners().stream().anyMatch(listener -> listener.vip().equals(packet.destination()));
        return request && !FragmentFlows.accepts(intent, packet)
                ? count(Cookie.Kind.FRAGMENT)
                : new PacketInResponse.Reinject(
                        arrival.port(),
                        new OutgoingFrame(
                                whole,
                                Stream.concat(arrival.restore().stream(), FragmentFlows.enter(packet).stream())
                                        .toList()));
    }

    /** Handles a reassembled packet that is about to leave the switch. Its parts continue in the table that returned it. */
    static List<OutgoingFrame> onExit(IncomingFrame packet, SwitchIntent intent) {
        int table = FragmentFlows.exitTable(packet.cookie());
        byte[] whole = packet.frame();
        List<Action> resume = FragmentFlows.resume(table, packet::register);
        if (table == PipelineTable.SEND_COPY.id()) {
            // The peers need only the headers.
            return TransportFrame.parse(whole).map(headers -> new OutgoingFrame(headers.bytes(), resume)).stream()
                    .toList();
        }
        boolean accepted = table != PipelineTable.RETURN_EGRESS.id()
                || tuple(whole)
                        .filter(reply -> FragmentFlows.accepts(intent, reversed(reply)))
                        .isPresent();
        return accepted
                ? IpFragment.split(whole, ThreadLocalRandom.current().nextInt()).stream()
                        .map(part -> new OutgoingFrame(part, resume))
                        .toList()
                : List.of(count(Cookie.Kind.FRAGMENT));
    }

    private static Optional<Tuple> tuple(byte[] whole) {
        return IpFragment.endpoints(whole)
                .map(ends -> Tuple.hasPorts(ends.protocol())
                        ? new Tuple(
                                ends.source(),
                                ends.destination(),
                                ends.protocol(),
                                ends.sourcePort(),
                                ends.destinationPort())
                        : new Tuple(ends.source(), ends.destination(), ends.protocol(), 0, 0));
    }

    private static Tuple reversed(Tuple reply) {
        return new Tuple(
                reply.destination(), reply.source(), reply.protocol(), reply.destinationPort(), reply.sourcePort());
    }

    /** Counts a drop in the switch, where all other drops are counted. */
    private static OutgoingFrame count(Cookie.Kind kind) {
        return new OutgoingFrame(new byte[ETHERNET_MIN_BYTES], FragmentFlows.count(kind));
    }
}
