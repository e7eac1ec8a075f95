package io.quorumlb.node.probe;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.socket.EchoSocket;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Sends echo requests. One thread per address family, started by its first probe, receives all replies. Thread-safe. */
final class IcmpProbe {
    private record Key(IpFamily family, UUID token) {}

    private final Map<Key, CompletableFuture<Boolean>> waiting = new ConcurrentHashMap<>();
    private final Set<IpFamily> receiving = EnumSet.noneOf(IpFamily.class);

    /**
     * Runs one probe.
     *
     * @throws LocalSendException if the request cannot be sent, or no reply could be received
     */
    ProbeResult run(ProbeTarget target) throws LocalSendException {
        var key = new Key(target.source().family(), UUID.randomUUID());
        var replied = new CompletableFuture<Boolean>();
        waiting.put(key, replied);
        try {
            startReceiver(key.family());
            Deadline deadline = Deadline.startingNow(target.timeout());
            EchoSocket.send(target.source(), target.socketAddress().address(), key.token());
            long limit = target.timeout().toMillis();
            return replied.completeOnTimeout(false, limit, TimeUnit.MILLISECONDS)
                            .join()
                    ? new ProbeResult(true, "echo reply").withLatency(deadline.elapsedMillis())
                    : Prober.silent("no echo reply within %d ms".formatted(limit));
        } catch (LinuxException e) {
            throw e.notPermitted() && e.call().equals("socket")
                    ? new LocalSendException("ICMP probes need CAP_NET_RAW", e)
                    : new LocalSendException(target.source(), new IOException(e.getMessage(), e));
        } catch (CompletionException e) {
            throw new LocalSendException(target.source(), new IOException(e));
        } finally {
            waiting.remove(key);
        }
    }

    private synchronized void startReceiver(IpFamily family) throws LinuxException {
        if (!receiving.contains(family)) {
            EchoSocket socket = EchoSocket.open(family);
            Thread.ofPlatform().name("icmp-probe").daemon().start(() -> receive(family, socket));
            receiving.add(family);
        }
    }

    private void receive(IpFamily family, EchoSocket socket) {
        try (socket) {
            while (true) {
                CompletableFuture<Boolean> probe = waiting.get(new Key(family, socket.receive()));
                if (probe != null) {
                    probe.complete(true);
                }
            }
        } catch (LinuxException e) {
            onReceiverFailed(family, e);
        }
    }

    /** The waiting probes must not count against their members. The next probe opens a new socket. */
    private synchronized void onReceiverFailed(IpFamily family, LinuxException cause) {
        receiving.remove(family);
        waiting.forEach((key, probe) -> {
            if (key.family() == family) {
                probe.completeExceptionally(cause);
            }
        });
    }
}
