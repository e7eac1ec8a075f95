package io.quorumlb.ovs.install;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.openflow.PacketInResponse;
import io.quorumlb.ovs.packet.PathCheck;
import io.quorumlb.ovs.packet.PathCheck.Outcome;
import io.quorumlb.ovs.packet.PathResponse;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.packet.TransportFrame;
import io.quorumlb.ovs.pipeline.sourcenat.PathCheckFlows;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Performs {@linkplain PathCheck path checks} with the {@link PathCheckFlows}. Silence counts only if the switch has
 * confirmed the SYN, and afterwards shows that the check's conntrack entry has seen no reply. Thread-safe.
 */
public final class PathChecker {
    /** The time after which a check's entry is deleted. It covers a member's first two repetitions of its SYN-ACK. */
    private static final Duration ENTRY_LIFETIME = Duration.ofSeconds(5);

    private static final int FIRST_PORT = 1024;
    private static final int PORTS = 1 << Short.SIZE;

    private final Consumer<List<? extends PacketInResponse>> bridge;

    /** The checks that may have an entry, by their client address. */
    private final Map<IpAddress, Attempt> attempts = new ConcurrentHashMap<>();

    /** Seeding takes a while, and most nodes start without a check. */
    private static final class Lazy {
        static final SecureRandom RANDOM = new SecureRandom();
    }

    /**
     * One check.
     *
     * @param syn the headers before the translation
     * @param startedAt its start, on the monotonic clock
     * @param sent completes with the translated headers; empty if the switch has not sent the SYN
     */
    private record Attempt(
            PathCheck check,
            ConntrackZones zones,
            TransportFrame syn,
            int sequence,
            long startedAt,
            CompletableFuture<Optional<TransportFrame>> sent,
            CompletableFuture<PathCheck.Result> result) {
        OutgoingFrame packet(List<Action> actions) {
            return new OutgoingFrame(syn.syn(sequence), actions);
        }

        Optional<TransportFrame> translated() {
            return sent.getNow(Optional.empty());
        }

        void end(Outcome outcome) {
            result.complete(check.ended(outcome));
        }
    }

    /** @param bridge sends requests to the switch without waiting; may drop them */
    PathChecker(Consumer<List<? extends PacketInResponse>> bridge) {
        this.bridge = bridge;
    }

    /** Runs checks, and returns their results in the same order. Blocks for at most 1.5 times their longest timeout. */
    public List<PathCheck.Result> check(ConntrackZones zones, List<PathCheck> checks) {
        return check(
                zones,
                checks,
                checks.stream()
                        .map(PathCheck::timeout)
                        .max(Comparator.naturalOrder())
                        .orElse(Duration.ZERO));
    }

    /**
     * Runs checks with another timeout.
     *
     * @param timeout the time that the members have; the switch has a quarter of it before, and a quarter afterwards
     */
    public List<PathCheck.Result> check(ConntrackZones zones, List<PathCheck> checks, Duration timeout) {
        Duration switchTimeout = timeout.dividedBy(4);
        List<Attempt> started =
                checks.stream().map(check -> register(zones, check)).toList();
        try {
            send(
                    started,
                    it -> PathCheckFlows.send(
                            zones, it.check().source(), it.check().port()));
            await(started, Attempt::sent, switchTimeout);
            started.stream().filter(it -> it.translated().isEmpty()).forEach(it -> it.end(Outcome.UNKNOWN));
            await(started, Attempt::result, timeout);
            send(started, _ -> PathCheckFlows.lookUp(zones));
            await(started, Attempt::result, switchTimeout);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            started.forEach(attempt -> attempt.end(Outcome.UNKNOWN));
            CompletableFuture.delayedExecutor(ENTRY_LIFETIME.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() ->
                            bridge.accept(started.stream().flatMap(this::forget).toList()));
        }
        return started.stream().map(attempt -> attempt.result().join()).toList();
    }

    /** The client address and port are random, so that no real client can forge them and occupy the entry. */
    private Attempt register(ConntrackZones zones, PathCheck check) {
        while (true) {
            int sequence = Lazy.RANDOM.nextInt();
            var syn = new TransportFrame(
                    check.nextHop(),
                    check.mac(),
                    clientOf(check.source().family(), sequence),
                    check.target().address(),
                    Protocol.TCP.number(),
                    Lazy.RANDOM.nextInt(FIRST_PORT, PORTS),
                    check.target().port());
            var attempt = new Attempt(
                    check,
                    zones,
                    syn,
                    sequence,
                    System.nanoTime(),
                    new CompletableFuture<>(),
                    new CompletableFuture<>());
            if (attempts.putIfAbsent(syn.from(), attempt) == null) {
                return attempt;
            }
        }
    }

    /** The sequence number determines the address, so it identifies a translated SYN too. */
    private static IpAddress clientOf(IpFamily family, int sequence) {
        return ProbeNetwork.address(family, sequence >>> (Integer.SIZE - ProbeNetwork.HOST_BITS));
    }

    /** Passes the SYNs of the checks that have not ended to the switch. */
    private void send(List<Attempt> started, Function<Attempt, List<Action>> actions) {
        bridge.accept(started.stream()
                .filter(attempt -> !attempt.result().isDone())
                .map(attempt -> attempt.packet(actions.apply(attempt)))
                .toList());
    }

    private static void await(List<Attempt> started, Function<Attempt, CompletableFuture<?>> step, Duration timeout)
            throws InterruptedException {
        try {
            CompletableFuture.allOf(started.stream().map(step).toArray(CompletableFuture<?>[]::new))
                    .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            // The caller handles the checks that have not completed the step.
        } catch (ExecutionException impossible) {
            throw new IllegalStateException("a step of a path check cannot fail", impossible);
        }
    }

    /** Returns the deletion of a check's entry, once. */
    private Stream<PacketInResponse> forget(Attempt attempt) {
        TransportFrame syn = attempt.syn();
        boolean unsent = attempt.sent().isDone() && attempt.translated().isEmpty();
        // The userspace datapath logs a warning for each deletion of a missing entry.
        if (!attempts.remove(syn.from(), attempt) || unsent) {
            return Stream.empty();
        }
        return Stream.of(new PacketInResponse.FlushConnection(
                attempt.zones().memberSide(),
                syn.from(),
                syn.to(),
                syn.protocol(),
                syn.sourcePort(),
                syn.destinationPort()));
    }

    /** Handles a packet-in of the {@link PathCheckFlows}, and returns the requests that respond to it. Never blocks. */
    List<PacketInResponse> onPacketIn(IncomingFrame packet) {
        byte[] frame = packet.frame();
        if (packet.cookie() == PathCheckFlows.RESPONSE) {
            return PathResponse.parse(frame).map(this::onResponse).orElse(List.of());
        }
        Optional<TransportFrame> headers = TransportFrame.parse(frame);
        Optional<TcpHeader> tcp = TcpHeader.parse(frame);
        if (headers.isEmpty() || tcp.isEmpty()) {
            return List.of();
        }
        Attempt attempt =
                attempts.get(clientOf(headers.get().to().family(), tcp.get().sequence()));
        if (attempt == null) {
            return List.of();
        }
        if (packet.cookie() == PathCheckFlows.SENT) {
            attempt.sent().complete(headers);
            // On the kernel datapath, another thread of the switch may have delivered the SYN-ACK first.
            return isAccepted(attempt) ? reset(attempt) : List.of();
        }
        attempt.sent().complete(Optional.empty());
        boolean silent = attempt.translated().isPresent()
                && PathCheckFlows.isUnanswered(packet.register(Field.CT_STATE), packet.register(Field.CT_MARK));
        attempt.end(silent ? Outcome.TIMED_OUT : Outcome.UNKNOWN);
        return List.of();
    }

    private List<PacketInResponse> onResponse(PathResponse response) {
        Attempt attempt = attempts.get(response.client());
        if (attempt == null) {
            return List.of();
        }
        if (response.outcome() == Outcome.UNKNOWN) {
            // The member has a socket for this port, whose packets the entry must not capture.
            attempt.end(Outcome.UNKNOWN);
            return forget(attempt).toList();
        }
        if (response.sequence() != attempt.sequence()) {
            return List.of();
        }
        Duration roundTrip = Duration.ofNanos(System.nanoTime() - attempt.startedAt());
        attempt.result().complete(new PathCheck.Result(attempt.check(), response.outcome(), response.mtu(), roundTrip));
        return response.outcome() == Outcome.ACCEPTED ? reset(attempt) : List.of();
    }

    private static boolean isAccepted(Attempt attempt) {
        return attempt.result().isDone() && attempt.result().join().outcome() == Outcome.ACCEPTED;
    }

    /** The reset takes the SYN's way, because a peer may have relayed the SYN-ACK. */
    private static List<PacketInResponse> reset(Attempt attempt) {
        var reset = new TcpHeader(attempt.sequence() + 1, 0, TcpHeader.RST);
        return attempt.translated().stream()
                .<PacketInResponse>map(headers -> new OutgoingFrame(
                        headers.bytes(reset),
                        List.of(new Action.Output(attempt.check().port()))))
                .toList();
    }
}
