package io.quorumlb.node.probe;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.PlainText;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.core.health.state.VipResults;
import io.quorumlb.node.worker.Workers;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Probes a member of a direct or tunnel pool at all its VIPs concurrently. {@link VipResults} combines the results.
 *
 * <p>Silence has three possible causes: the member is dead, it lacks the VIP, or this node's switch does not forward. A
 * probe that has no result after half its timeout therefore tests the switch, the member's own address and the VIP.
 */
final class VipProbe {
    /** Gives the tests a fair chance with a short timeout. The core waits 250 ms beyond the timeout. */
    private static final Duration DIAGNOSIS_MIN = Duration.ofMillis(150);

    /** The reflector returns datagrams on any port. */
    private static final int ECHO_PORT = 7;

    private static final Executor THREADS = new Workers("vip-probe-");

    private final ProbeTarget target;
    private final Function<ProbeTarget, ProbeAttempt<ProbeResult>> check;

    /**
     * Creates the probe.
     *
     * @param check runs the monitor's check against one address, within the monitor's timeout
     */
    VipProbe(ProbeTarget target, Function<ProbeTarget, ProbeAttempt<ProbeResult>> check) {
        this.target = target;
        this.check = check;
    }

    ProbeAttempt<ProbeResult> run() {
        List<CompletableFuture<ProbeAttempt<ProbeResult>>> others = target.vips().stream()
                .skip(1)
                .map(vip -> CompletableFuture.supplyAsync(() -> probe(target.at(vip)), THREADS))
                .toList();
        ProbeAttempt<ProbeResult> first =
                probe(target.at(target.vips().iterator().next()));
        return VipResults.combine(
                target.vips(),
                Stream.concat(Stream.of(first), others.stream().map(CompletableFuture::join))
                        .toList());
    }

    private ProbeAttempt<ProbeResult> probe(ProbeTarget atVip) {
        Duration half = target.timeout().dividedBy(2);
        CompletableFuture<ProbeAttempt<ProbeResult>> running =
                CompletableFuture.supplyAsync(() -> check.apply(atVip), THREADS);
        if (endsWithin(running, half)) {
            return named(atVip, running.join());
        }
        Deadline deadline = Deadline.startingNow(half.compareTo(DIAGNOSIS_MIN) > 0 ? half : DIAGNOSIS_MIN);
        CompletableFuture<Boolean> switchForwards =
                CompletableFuture.supplyAsync(() -> isReflected(atVip.source(), deadline), THREADS);
        CompletableFuture<Boolean> memberResponds =
                CompletableFuture.supplyAsync(() -> responds(target, deadline), THREADS);
        CompletableFuture<Boolean> vipResponds =
                CompletableFuture.supplyAsync(() -> responds(atVip, deadline), THREADS);
        ProbeAttempt<ProbeResult> attempt = running.join();
        if (!(attempt instanceof ProbeAttempt.Sent<ProbeResult>(var result))
                || (result.success() && !result.weak())
                || vipResponds.join()) {
            return named(atVip, attempt);
        }
        if (!switchForwards.join()) {
            return new ProbeAttempt.NotSent<>(
                    "the switch does not return packets from %s, so the VIPs of direct pools cannot be probed"
                            .formatted(ProbeNetwork.INTERFACE));
        }
        if (!memberResponds.join()) {
            return named(atVip, attempt);
        }
        return new ProbeAttempt.Sent<>(Prober.failed("member lacks VIP %s: it responds at %s, but not at the VIP"
                .formatted(atVip.key().address(), target.key().address())));
    }

    private static boolean endsWithin(Future<?> probe, Duration time) {
        try {
            var _ = probe.get(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException _) {
            // The caller gets the probe's exception with its result.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return probe.isDone();
    }

    private static ProbeAttempt<ProbeResult> named(ProbeTarget atVip, ProbeAttempt<ProbeResult> attempt) {
        if (!(attempt instanceof ProbeAttempt.Sent<ProbeResult>(var result)) || result.success()) {
            return attempt;
        }
        String text = "at VIP %s: %s".formatted(atVip.key().address(), result.text());
        return new ProbeAttempt.Sent<>(result.withText(PlainText.of(text, Prober.DETAIL_MAX)));
    }

    /** Returns true if the address accepts or refuses a TCP connection. Either shows that the host has the address. */
    private static boolean responds(ProbeTarget target, Deadline deadline) {
        try {
            TcpConnector.probeHalfOpen(target.source(), target.socketAddress(), deadline);
            return true;
        } catch (IOException e) {
            return e instanceof ConnectException;
        }
    }

    /** Returns true if the switch returns a datagram. To a stateful host firewall it is a reply. */
    private static boolean isReflected(IpAddress source, Deadline deadline) {
        try (var socket = new DatagramSocket(TcpConnector.socketAddress(source, 0))) {
            var datagram = new DatagramPacket(new byte[1], 1);
            socket.connect(TcpConnector.socketAddress(ProbeNetwork.reflector(source.family()), ECHO_PORT));
            socket.send(datagram);
            socket.setSoTimeout(deadline.remainingMillis());
            socket.receive(datagram);
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
