package io.quorumlb.ovs.testbed;

import io.quorumlb.linux.conntrack.ConntrackSockets;
import io.quorumlb.net.ConnectionReset;
import io.quorumlb.net.Forwarding;
import io.quorumlb.ovs.flow.ConntrackTimeouts;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.sourcenat.NatReplicator;
import io.quorumlb.ovs.sourcenat.SourceNatThread;
import io.quorumlb.ovs.sourcenat.log.ConnectionLog;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.ovs.sourcenat.peer.TableFullException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The controller of source NAT of a {@link FlatNode}. It calls the other nodes' controllers directly. */
public final class FlatNatController {
    /** The timeouts of a pool with the defaults, with their margins. */
    public static final ConntrackTimeouts TIMEOUTS = new ConntrackTimeouts(Duration.ofHours(2), Duration.ofSeconds(90));

    private final FlatNode node;
    private final Supplier<List<FlatNode>> cluster;
    private volatile Optional<SourceNatThread> thread = Optional.empty();
    private volatile Optional<SwitchIntent> installed = Optional.empty();
    private final List<ConnectionReset> resets = new CopyOnWriteArrayList<>();
    private final AtomicLong skipped = new AtomicLong();
    private final AtomicLong skipping = new AtomicLong();
    private final AtomicLong queries = new AtomicLong();
    private volatile ConnectionLog log = ConnectionLog.OFF;
    private volatile boolean failed;
    private volatile boolean mute;

    FlatNatController(FlatNode node, Supplier<List<FlatNode>> cluster) {
        this.node = node;
        this.cluster = cluster;
    }

    void start(OvsDatapath datapath) {
        thread = Optional.of(SourceNatThread.start(
                datapath.sourceNat(),
                sockets(),
                this::send,
                log,
                this::rules,
                () -> System.nanoTime() + skipped.get(),
                () -> Instant.now().plusNanos(skipped.get())));
    }

    /** Sets the connection log for the next start of the controller. */
    public void logTo(ConnectionLog next) {
        log = next;
    }

    /** Stops the controller of source NAT, and leaves the rest of the node running. */
    public void stop() {
        thread.ifPresent(SourceNatThread::close);
        thread = Optional.empty();
    }

    void onInstalled(SwitchIntent intent) {
        installed = Optional.of(intent);
        thread.ifPresent(SourceNatThread::wakeUp);
    }

    /** Cuts the controller off from the others, who take the whole node for dead. */
    void setFailed(boolean dead) {
        failed = dead;
    }

    /** Makes the controller's calls fail, in both directions, while its node counts as live. */
    public void setMute(boolean silent) {
        mute = silent;
    }

    /**
     * Advances the controller's clocks between two steps, because it would pause after a step that seemed so long. The
     * clocks of conntrack and of the sockets stay.
     */
    public void skip(Duration time) {
        skipping.addAndGet(time.toNanos());
        thread.ifPresent(SourceNatThread::wakeUp);
        Conditions.await(() -> thread.isEmpty() || skipping.get() == 0);
    }

    /** Applies an operator's reset, as the Raft log would. */
    public void reset(ConnectionReset reset) {
        resets.add(reset);
        thread.ifPresent(SourceNatThread::wakeUp);
    }

    public NatReplicator replicator() {
        return thread.orElseThrow().replicator();
    }

    /** Returns how often the other controllers have asked this one for unknown connections. */
    public long queries() {
        return queries.get();
    }

    /** Returns the copied connections of the switch, including closed ones; none while the controller is not ready. */
    public List<NatCopy> copies() {
        List<NatCopy> copies = new ArrayList<>();
        try (NatReplicator.Transfer transfer = replicator().transfer()) {
            while (!transfer.isDone()) {
                copies.addAll(transfer.next());
            }
            return Collections.unmodifiableList(copies);
        } catch (DatapathException _) {
            return List.of();
        }
    }

    /** Returns the copied connection from a client port. */
    public Optional<NatCopy> copy(int clientPort) {
        return copies().stream()
                .filter(copy -> copy.request().sourcePort() == clientPort)
                .findFirst();
    }

    /** Waits until the switch has such a copied connection from a client port. */
    public NatCopy await(int clientPort, Predicate<NatCopy> condition) {
        Conditions.await(
                () -> copy(clientPort).filter(condition).isPresent(),
                () -> "node %d has %s for port %d".formatted(node.number(), copy(clientPort), clientPort));
        return copy(clientPort).orElseThrow();
    }

    private ConntrackSockets sockets() {
        return () -> node.host().namespace().call(ConntrackSockets.LOCAL::open);
    }

    /** The controller calls this before each step. */
    private Optional<SourceNatRules> rules() {
        skipped.addAndGet(skipping.getAndSet(0));
        SortedMap<String, SourceNatRules.Peer> peers = new TreeMap<>();
        for (FlatNode other : cluster.get()) {
            boolean translates = other.nat().installed.stream()
                    .flatMap(intent -> intent.listeners().stream().map(intent::forwardingOf))
                    .anyMatch(Forwarding.SOURCE_NAT::equals);
            if (other.number() != node.number() && translates) {
                peers.put(
                        String.valueOf(other.number()),
                        other.nat().failed ? SourceNatRules.Peer.FAILED : SourceNatRules.Peer.LIVE);
            }
        }
        return installed.map(intent -> new SourceNatRules(intent, TIMEOUTS, peers, true, resets));
    }

    private void send(String peer, NatPeers.Request request, Consumer<NatPeers.Result> result) {
        FlatNatController other = cluster.get().get(Integer.parseInt(peer) - 1).nat();
        Optional<SourceNatThread> receiver = other.thread.filter(_ -> !failed && !mute && !other.failed && !other.mute);
        if (!request.wanted().isEmpty()) {
            other.queries.incrementAndGet();
        }
        Thread.ofVirtual().start(() -> {
            try {
                result.accept(
                        receiver.isPresent()
                                ? new NatPeers.Done(receiver.get().replicator().receive(request))
                                : new NatPeers.Failed("unreachable"));
            } catch (TableFullException full) {
                result.accept(full.result());
            } catch (DatapathException rejected) {
                result.accept(new NatPeers.Failed(rejected.getMessage()));
            }
        });
    }
}
