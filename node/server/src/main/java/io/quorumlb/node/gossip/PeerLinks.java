package io.quorumlb.node.gossip;

import io.grpc.ChannelCredentials;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.record.GossipMessage;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The ways to all other nodes. A lost one is tried again about every second for ever; each change is logged once. Safe
 * for any number of threads.
 */
public final class PeerLinks implements AutoCloseable {
    /** Whoever is asked for another node may have less time. */
    private static final Duration HAND_OVER_MAX = Duration.ofSeconds(10);

    private final ExecutorService callbacks = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("peer-callback-", 0).factory());
    private final NodeSettings settings;
    private final Function<NodeId, ChannelCredentials> credentials;
    private final PeerTally tally;
    private final LongSupplier nanoTime;
    private final LinkTimes times;
    private volatile SortedMap<NodeId, OpenLink> links = new TreeMap<>();

    private record OpenLink(InetSocketAddress address, PeerLink link, Thread thread) {}

    /**
     * Opens a link to each node of the list but this one.
     *
     * @param settings who this node is
     * @param addresses where the nodes' peer ports are; this node's own is not used
     * @param credentials how this node connects to another one
     * @param tally counts what is sent
     * @param nanoTime the clock that messages grow older by, in nanoseconds
     */
    public PeerLinks(
            NodeSettings settings,
            SortedMap<NodeId, InetSocketAddress> addresses,
            Function<NodeId, ChannelCredentials> credentials,
            PeerTally tally,
            LongSupplier nanoTime) {
        this(settings, addresses, credentials, tally, nanoTime, LinkTimes.PRODUCT);
    }

    PeerLinks(
            NodeSettings settings,
            SortedMap<NodeId, InetSocketAddress> addresses,
            Function<NodeId, ChannelCredentials> credentials,
            PeerTally tally,
            LongSupplier nanoTime,
            LinkTimes times) {
        this.settings = settings;
        this.credentials = credentials;
        this.tally = tally;
        this.nanoTime = nanoTime;
        this.times = times;
        follow(addresses);
    }

    /** From now on there are links to these nodes, but for this one, and to no others; those that were there stay. */
    public synchronized void follow(SortedMap<NodeId, InetSocketAddress> addresses) {
        SortedMap<NodeId, OpenLink> next = new TreeMap<>();
        addresses.forEach((peer, address) -> {
            if (!peer.equals(settings.self())) {
                OpenLink known = links.get(peer);
                next.put(peer, known != null && known.address().equals(address) ? known : open(peer, address));
            }
        });
        SortedMap<NodeId, OpenLink> before = links;
        links = Collections.unmodifiableSortedMap(next);
        before.forEach((peer, link) -> {
            if (!link.equals(next.get(peer))) {
                link.thread().interrupt();
            }
        });
    }

    private OpenLink open(NodeId peer, InetSocketAddress address) {
        var link = new PeerLink(
                peer, address, credentials.apply(peer), Doorkeeper.caller(settings), callbacks, times, tally, nanoTime);
        return new OpenLink(
                address, link, Thread.ofVirtual().name("peer-link-" + peer).start(link));
    }

    private @Nullable PeerLink link(NodeId peer) {
        OpenLink open = links.get(peer);
        return open == null ? null : open.link();
    }

    /**
     * Sends the message to a peer. Never blocks: per peer only the latest message that it does not take yet is kept, an
     * older one is dropped and counted. A node without a link is sent nothing.
     */
    public void send(NodeId peer, GossipMessage message) {
        PeerLink link = link(peer);
        if (link != null) {
            link.send(message);
        }
    }

    /** Returns what this node asks the leader for others. */
    public LeaderCalls forOthers() {
        return new LeaderCalls(
                this::propose, (leader, to) -> ask(leader, PeerQuestion.handOver(leader, leader, to), HAND_OVER_MAX));
    }

    /**
     * Proposes a command at another node; never fails exceptionally. Ends within 4 s: without a connection to it, or
     * refused by it, as {@link ProposeOutcome.NotLeader}; without an answer as {@link ProposeOutcome.Unknown}.
     */
    public CompletableFuture<ProposeOutcome> propose(NodeId leader, Command command) {
        PeerLink link = link(leader);
        return link == null
                ? CompletableFuture.completedFuture(new ProposeOutcome.NotLeader(Optional.empty()))
                : link.propose(command);
    }

    /**
     * Proposes a command at another node, which asks the leader if it is none itself; never fails exceptionally. Ends within 2 s, as
     * {@link #propose} does: {@link ProposeOutcome.NotLeader} also if that node finds no way to the leader.
     */
    public CompletableFuture<ProposeOutcome> proposeThrough(NodeId peer, Command command) {
        PeerLink link = link(peer);
        return link == null
                ? CompletableFuture.completedFuture(new ProposeOutcome.NotLeader(Optional.empty()))
                : link.passOn(command);
    }

    /**
     * Asks another node; never fails exceptionally: without an answer there is what the question has for that.
     *
     * @param limit how long to wait for the answer
     */
    public <R, T> CompletableFuture<T> ask(NodeId peer, PeerQuestion<R, T> question, Duration limit) {
        PeerLink link = link(peer);
        return link == null ? question.answerOf(peer).without("there is no way to it") : link.ask(question, limit);
    }

    /** Returns the peers that take our records now. */
    public SortedSet<NodeId> connected() {
        SortedSet<NodeId> connected = new TreeSet<>();
        links.forEach((peer, open) -> {
            if (open.link().connected()) {
                connected.add(peer);
            }
        });
        return Collections.unmodifiableSortedSet(connected);
    }

    /** Returns the nodes that there is a link to, whatever its state. */
    public SortedSet<NodeId> peers() {
        return Collections.unmodifiableSortedSet(new TreeSet<>(links.keySet()));
    }

    /** Returns true if a peer has answered nothing for a second: it is frozen or cut off, not just busy. */
    boolean silent(NodeId peer) {
        PeerLink link = link(peer);
        return link == null || link.silent();
    }

    /** Closes all links and waits until they are closed. */
    @Override
    public void close() {
        links.values().forEach(open -> open.thread().interrupt());
        try {
            for (OpenLink open : links.values()) {
                open.thread().join();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        callbacks.close();
    }
}
