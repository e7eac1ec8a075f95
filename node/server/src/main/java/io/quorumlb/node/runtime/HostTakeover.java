package io.quorumlb.node.runtime;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.shell.TakeoverPort;
import io.quorumlb.node.state.LeaderContact;
import io.quorumlb.ovs.install.Datapath;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.neighbour.ProvisionalResponder;
import io.quorumlb.ovs.neighbour.RoutedEchoSender;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link TakeoverPort} of a real host. Thread-safe. */
final class HostTakeover implements TakeoverPort, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("node");

    /** A hanging disk must not keep the controller from exiting. */
    private static final Duration WRITE_WAIT = Duration.ofSeconds(5);

    private final ExecutorService writer = Executors.newSingleThreadExecutor(
            Thread.ofVirtual().name("leader-contact").factory());
    private final Datapath datapath;
    private final LeaderContact contact;
    private final ConcurrentMap<Attachment, ProvisionalResponder> responders = new ConcurrentHashMap<>();
    private final AtomicReference<String> lastProblem = new AtomicReference<>("");

    HostTakeover(Datapath datapath, LeaderContact contact) {
        this.datapath = datapath;
        this.contact = contact;
    }

    /** Closes its sockets after each round: they are rarely needed, and each one filters all of the host's packets. */
    @Override
    public Optional<NodeEvent.RoutedEchoesFinished> send(NodeEffect.SendRoutedEchoes round) {
        String name = round.link().interfaceName();
        try {
            return Optional.of(new NodeEvent.RoutedEchoesFinished(
                    round.round(),
                    round.segment(),
                    RoutedEchoSender.send(name, round.introductions(), round.echoes(), round.timeout())));
        } catch (LinuxException e) {
            LOG.debug("echo requests through the router on {} not sent: {}", name, e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public void respond(NodeEffect.RespondProvisionally request) {
        responders
                .computeIfAbsent(
                        request.link(),
                        link -> new ProvisionalResponder(
                                link.shared() ? link.interfaceName() : link.port(), this::output, this::logProblem))
                .renew(request.responses(), NodeEffect.RespondProvisionally.VALIDITY);
    }

    /** A response leaves through the switch, so a node whose switch is down attracts no traffic. */
    private void output(int port, byte[] frame) {
        try {
            datapath.packetOut(port, frame);
        } catch (DatapathException e) {
            LOG.debug("provisional response not sent: {}", e.getMessage());
        }
    }

    private void logProblem(String problem) {
        if (!problem.equals(lastProblem.getAndSet(problem))) {
            LOG.warn("only announcements serve the provisionally held addresses: {}", problem);
        }
    }

    @Override
    public void recordLeaderContact() {
        Instant now = Instant.now();
        writer.execute(() -> contact.record(now));
    }

    @Override
    public void forgetLeaderContact() {
        writer.execute(contact::forget);
    }

    @Override
    public void close() {
        responders.values().forEach(responder -> responder.renew(Optional.empty(), Duration.ZERO));
        writer.shutdown();
        try {
            var _ = writer.awaitTermination(WRITE_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
