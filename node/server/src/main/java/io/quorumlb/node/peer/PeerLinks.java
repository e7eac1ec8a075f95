package io.quorumlb.node.peer;

import io.grpc.ChannelCredentials;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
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
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The links to all other nodes. A lost link is retried about once per second, indefinitely, and each state change is
 * logged once. Thread-safe.
 */
public final class PeerLinks implements AutoCloseable {
    /** An upper bound; the deadline of the peer whose request is relayed may be shorter. */
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(10);

    /** Platform threads, because a virtual thread waits behind every probe and watch that became runnable before it. */
    private final ExecutorService callbacks = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("peer-callback-", 0).factory());

    private final NodeSettings settings;
    private final Function<NodeId, ChannelCredentials> credentials;
    private final PeerStatistics statistics;
    private final LongSupplier nanoTime;
    private final LinkTimeouts timeouts;
    private final Optional<RaftPort> raft;
    private volatile SortedMap<NodeId, OpenLink> links = new TreeMap<>();

    private volatile BooleanSupplier installing = () -> false;

    private record OpenLink(InetSocketAddress address, PeerLink link, Thread thread) {}

    /**
     * Opens a link to the peer port of every other node.
     *
     * @param settings the identity of this node
     * @param addresses the peer addresses of all nodes; this node's own address is skipped
     * @param credentials the channel credentials for each node
     * @param statistics counts outbound traffic
     * @param nanoTime the clock for message ages, in nanoseconds
     */
    public PeerLinks(
            NodeSettings settings,
            SortedMap<NodeId, InetSocketAddress> addresses,
            Function<NodeId, ChannelCredentials> credentials,
            PeerStatistics statistics,
            LongSupplier nanoTime) {
        this(settings, addresses, credentials, statistics, nanoTime, LinkTimeouts.DEFAULT);
    }

    /** Opens links that fall back to the Raft port. */
    public PeerLinks(
            NodeSettings settings,
            SortedMap<NodeId, InetSocketAddress> addresses,
            RaftPort raft,
            Function<NodeId, ChannelCredentials> credentials,
            PeerStatistics statistics,
            LongSupplier nanoTime) {
        this(settings, addresses, Optional.of(raft), credentials, statistics, nanoTime, LinkTimeouts.DEFAULT);
    }

    PeerLinks(
            NodeSettings settings,
            SortedMap<NodeId, InetSocketAddress> addresses,
            Function<NodeId, ChannelCredentials> credentials,
            PeerStatistics statistics,
            LongSupplier nanoTime,
            LinkTimeouts timeouts) {
        this(settings, addresses, Optional.empty(), credentials, statistics, nanoTime, timeouts);
    }

    PeerLinks(
            NodeSettings settings,
            SortedMap<NodeId, InetSocketAddress> addresses,
            Optional<RaftPort> raft,
            Function<NodeId, ChannelCredentials> credentials,
            PeerStatistics statistics,
            LongSupplier nanoTime,
            LinkTimeouts timeouts) {
        this.raft = raft;
        this.settings = settings;
        this.credentials = credentials;
        this.statistics = statistics;
        this.nanoTime = nanoTime;
        this.timeouts = timeouts;
        updatePeers(addresses);
    }

    /** Sets the test for a cluster that has never had all its nodes. Its absent peers cause a warning much later. */
    public PeerLinks installingWhile(BooleanSupplier test) {
        installing = test;
        return this;
    }

    /** Opens and closes links to match the given nodes. Links whose address is unchanged stay open. */
    public synchronized void updatePeers(SortedMap<NodeId, InetSocketAddress> addresses) {
        SortedMap<NodeId, OpenLink> next = new TreeMap<>();
        addresses.forEach((peer, address) -> {
            if (!peer.equals(settings.self())) {
                OpenLink existing = links.get(peer);
                next.put(peer, existing != null && existing.address().equals(address) ? existing : open(peer, address));
            }
        });
        SortedMap<NodeId, OpenLink> before = links;
        links = Collections.unmodifiableSortedMap(next);
        statistics.retainPeers(next.keySet());
        before.forEach((peer, link) -> {
            if (!link.equals(next.get(peer))) {
                link.thread().interrupt();
            }
        });
    }

    private OpenLink open(NodeId peer, InetSocketAddress address) {
        var link = new PeerLink(
                peer,
                address,
                raft,
                credentials.apply(peer),
                PeerAuthenticator.caller(settings),
                this::runCallback,
                timeouts,
                statistics,
                () -> installing.getAsBoolean(),
                nanoTime);
        return new OpenLink(
                address,
                link,
                Thread.ofPlatform().daemon().name("peer-link-" + peer).start(link));
    }

    @Nullable
    PeerLink link(NodeId peer) {
        OpenLink open = links.get(peer);
        return open == null ? null : open.link();
    }

    /**
     * Sends a gossip message without blocking. Only the latest unsent message per peer is kept; an older one is dropped
     * and counted. Does nothing for a node without a link.
     */
    public void send(NodeId peer, GossipMessage message) {
        PeerLink link = link(peer);
        if (link != null) {
            link.send(message);
        }
    }

    /** Reconnects a lost link at once, because its peer has sent a message. Never blocks. */
    public void onMessageFrom(NodeId peer) {
        PeerLink link = link(peer);
        if (link != null) {
            link.onMessageFromPeer();
        }
    }

    /** Returns the calls that this node relays to the leader for its peers. */
    public LeaderCalls relayCalls() {
        return new LeaderCalls(
                this::propose,
                (leader, to) -> call(leader, PeerRequest.transferLeadership(leader, leader, to), TRANSFER_TIMEOUT));
    }

    /**
     * Proposes a command at another node. The future completes normally within 4 s: with {@link
     * ProposeOutcome.NotLeader} if the node is not connected or rejects the call, and with {@link
     * ProposeOutcome.Unknown} if it does not respond.
     */
    public CompletableFuture<ProposeOutcome> propose(NodeId leader, Command command) {
        PeerLink link = link(leader);
        return link == null
                ? CompletableFuture.completedFuture(new ProposeOutcome.NotLeader(Optional.empty()))
                : link.propose(command);
    }

    /**
     * Proposes a command at another node, which relays it to the leader if necessary. Completes like {@link #propose},
     * but within 2 s, and also with {@link ProposeOutcome.NotLeader} if that node cannot reach the leader.
     */
    public CompletableFuture<ProposeOutcome> proposeThrough(NodeId peer, Command command) {
        PeerLink link = link(peer);
        return link == null
                ? CompletableFuture.completedFuture(new ProposeOutcome.NotLeader(Optional.empty()))
                : link.proposeViaRelay(command);
    }

    /**
     * Sends a request to another node. The future never fails: without a response it completes with the request's
     * fallback value.
     *
     * @param limit the response timeout
     */
    public <R, T> CompletableFuture<T> call(NodeId peer, PeerRequest<R, T> request, Duration limit) {
        PeerLink link = link(peer);
        return link == null
                ? request.observerFor(peer).completeWithout("no link to the node")
                : link.ask(request, limit);
    }

    /** Sends copies of source NAT connections to a node, or asks it for some; see {@link NatPeers#send}. */
    public void copy(NodeId peer, NatPeers.Request request, Consumer<NatPeers.Result> result) {
        PeerLink link = link(peer);
        if (link == null) {
            result.accept(CopyChannel.NOT_CONNECTED);
        } else {
            link.copies().send(request, result);
        }
    }

    /** Returns the peers that currently accept this node's gossip. */
    public SortedSet<NodeId> connected() {
        SortedSet<NodeId> connected = new TreeSet<>();
        links.forEach((peer, open) -> {
            if (open.link().connected()) {
                connected.add(peer);
            }
        });
        return Collections.unmodifiableSortedSet(connected);
    }

    /** Returns all nodes that have a link, in any state. */
    public SortedSet<NodeId> peers() {
        return Collections.unmodifiableSortedSet(new TreeSet<>(links.keySet()));
    }

    /** Returns true if a peer has not responded for 1 s, which means frozen or partitioned rather than busy. */
    boolean isSilent(NodeId peer) {
        PeerLink link = link(peer);
        return link == null || link.isSilent();
    }

    /** A response may arrive after {@link #close}, and only its callback releases its buffer. */
    private void runCallback(Runnable callback) {
        try {
            callbacks.execute(callback);
        } catch (RejectedExecutionException _) {
            callback.run();
        }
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
