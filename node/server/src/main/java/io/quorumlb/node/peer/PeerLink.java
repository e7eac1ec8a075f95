package io.quorumlb.node.peer;

import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCallStreamObserver;
import io.netty.channel.ChannelOption;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.EntryCodec;
import io.quorumlb.net.PlainText;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.NodePort;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.proto.v1.Caller;
import io.quorumlb.proto.v1.PeerServiceGrpc;
import io.quorumlb.proto.v1.ProposeRequest;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.LoggerFactory;

/**
 * The link to one peer: one connection with one outgoing gossip stream, re-established after every failure.
 *
 * <p>gRPC's keepalive pings at most every 10 s and its reconnect waits for the kernel's retransmissions; both are too
 * slow here. The link therefore pings the peer's health service itself, unless the peer's gossip {@linkplain
 * GossipReceipts confirms} this node's, and discards a silent connection. That also prevents a peer that resumes from a
 * pause from receiving the backlog as if it were fresh.
 *
 * <p>If the peer port fails, the link moves to the Raft port, which has the same services. It keeps checking the port
 * that it does not use, and returns to the peer port without interrupting a call.
 */
final class PeerLink implements Runnable {

    /** The reason comes from the peer, so its length is limited. */
    private static final int REASON_MAX = 500;

    /** Two ping intervals. */
    private static final Duration SILENCE_THRESHOLD = Duration.ofSeconds(1);

    /** The peer is starting or stopping. */
    private static final LinkState RAFT_ONLY = new LinkState.Lost("its Raft port does not serve gossip");

    private final NodeId peer;
    private final InetSocketAddress address;
    private final Optional<RaftPort> raft;
    private final ChannelCredentials credentials;
    private final Caller caller;
    private final Executor executor;
    private final LinkTimeouts timeouts;
    private final Semaphore returned = new Semaphore(0);
    private final AtomicBoolean awaitsReturn = new AtomicBoolean();
    private final Outbox outbox;
    private final PeerLoad load;
    private final CopyChannel copies;
    private final PeerLinkLog log;
    private final LongSupplier nanoTime;
    private volatile long lastResponseNanos;
    private volatile boolean confirmedByGossip;
    private volatile Optional<ManagedChannel> open = Optional.empty();
    private volatile LinkState state = new LinkState.Unknown();
    private volatile NodePort port = NodePort.PEER;
    private boolean portsReportedGood;

    PeerLink(
            NodeId peer,
            InetSocketAddress address,
            Optional<RaftPort> raft,
            ChannelCredentials credentials,
            Caller caller,
            Executor executor,
            LinkTimeouts timeouts,
            PeerStatistics statistics,
            BooleanSupplier installing,
            LongSupplier nanoTime) {
        this.peer = peer;
        this.address = address;
        this.raft = raft;
        this.credentials = credentials;
        this.caller = caller;
        this.executor = executor;
        this.timeouts = timeouts;
        GossipReceipts receipts = statistics.receipts(peer);
        this.outbox = new Outbox(caller, statistics, receipts, nanoTime);
        this.load = statistics.load();
        this.copies = new CopyChannel(this::newChannel, caller, timeouts.propose());
        this.log = new PeerLinkLog(LoggerFactory.getLogger(PeerLink.class), peer, address, installing, nanoTime);
        this.nanoTime = nanoTime;
        receipts.onConfirmation(() -> {
            lastResponseNanos = nanoTime.getAsLong();
            confirmedByGossip = true;
        });
    }

    /** Queues a message without blocking; see {@link Outbox}. */
    void send(GossipMessage message) {
        outbox.put(message);
    }

    /**
     * Ends the back-off, because the peer has sent a message. This happens once per outage, since a peer that reaches
     * this node may still be unreachable.
     */
    void onMessageFromPeer() {
        if (state instanceof LinkState.Lost && awaitsReturn.compareAndSet(true, false)) {
            returned.release();
        }
    }

    CopyChannel copies() {
        return copies;
    }

    boolean connected() {
        return state instanceof LinkState.Connected;
    }

    /** Returns true if the peer has not responded for 1 s, even if the link is not yet considered lost. */
    boolean isSilent() {
        return nanoTime.getAsLong() - lastResponseNanos > SILENCE_THRESHOLD.toNanos();
    }

    CompletableFuture<ProposeOutcome> propose(Command command) {
        return propose(ProposeRequest.newBuilder().setEntry(EntryCodec.toWire(command)), timeouts.propose());
    }

    /** Proposes at the peer, which relays to the leader if it is not the leader itself. */
    CompletableFuture<ProposeOutcome> proposeViaRelay(Command command) {
        return propose(
                ProposeRequest.newBuilder().setEntry(EntryCodec.toWire(command)).setPassOn(true), timeouts.relay());
    }

    private CompletableFuture<ProposeOutcome> propose(ProposeRequest.Builder request, Duration limit) {
        Optional<ManagedChannel> channel = open.filter(c -> c.getState(false) == ConnectivityState.READY);
        if (channel.isEmpty()) {
            return CompletableFuture.completedFuture(new ProposeOutcome.NotLeader(Optional.empty()));
        }
        ProposeCall call = new ProposeCall(peer, load);
        PeerServiceGrpc.newStub(channel.get())
                .withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS)
                .propose(request.setCaller(caller).build(), call);
        return call.outcome().thenApply(outcome -> {
            // On a busy link, the ping waits behind the proposals.
            if (outcome instanceof ProposeOutcome.Committed) {
                lastResponseNanos = nanoTime.getAsLong();
            }
            return outcome;
        });
    }

    <R, T> CompletableFuture<T> ask(PeerRequest<R, T> request, Duration limit) {
        PeerResponseObserver<R, T> observer = request.observerFor(peer);
        Optional<ManagedChannel> channel = open.filter(c -> c.getState(false) == ConnectivityState.READY);
        if (channel.isEmpty()) {
            return observer.completeWithout("not connected");
        }
        request.call()
                .send(
                        PeerServiceGrpc.newStub(channel.get())
                                .withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS),
                        caller,
                        observer);
        return observer.result();
    }

    /** Maintains the link until the thread is interrupted. */
    @Override
    public void run() {
        try {
            long nextFallbackNanos = nanoTime.getAsLong() + timeouts.response().toNanos();
            while (true) {
                LinkState end = runSession();
                transitionTo(end);
                // A port that rejects this node works, so the link stays on it.
                if (end instanceof LinkState.Lost && port == NodePort.RAFT) {
                    reportFailed(end.equals(RAFT_ONLY) ? List.of(NodePort.PEER) : List.of(NodePort.values()));
                    port = NodePort.PEER;
                    // A starting node opens its Raft port first, and every TLS handshake delays it.
                    nextFallbackNanos =
                            nanoTime.getAsLong() + timeouts.response().toNanos();
                } else if (end instanceof LinkState.Lost
                        && raft.isPresent()
                        && nanoTime.getAsLong() - nextFallbackNanos >= 0) {
                    port = NodePort.RAFT;
                    continue;
                }
                boolean _ = returned.tryAcquire(timeouts.backoff().toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns another channel to the peer. The caller shuts it down. */
    ManagedChannel newChannel() {
        return newChannel(port);
    }

    private ManagedChannel newChannel(NodePort to) {
        return NettyChannelBuilder.forAddress(address(to), credentials)
                .executor(executor)
                .withOption(
                        ChannelOption.CONNECT_TIMEOUT_MILLIS,
                        Math.toIntExact(timeouts.connect().toMillis()))
                .disableRetry()
                // A fixed window spares each response the HTTP/2 ping that estimates the bandwidth.
                .flowControlWindow(NettyChannelBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                .maxInboundMessageSize(PeerEndpoint.MESSAGE_BYTES_MAX)
                .build();
    }

    private InetSocketAddress address(NodePort of) {
        return of == NodePort.PEER
                ? address
                : new InetSocketAddress(address.getAddress(), raft.orElseThrow().number());
    }

    Caller caller() {
        return caller;
    }

    /** Connects and runs until the link fails. Returns the resulting state. */
    private LinkState runSession() throws InterruptedException {
        ManagedChannel channel = newChannel();
        try (var standby = new StandbyConnection(() -> newChannel(port.other()), timeouts, nanoTime)) {
            Optional<LinkState> failure =
                    ask(channel, state instanceof LinkState.Lost ? timeouts.handshake() : timeouts.connect());
            while (failure.isEmpty()) {
                failure = gossip(channel, standby);
                if (failure.isEmpty()) {
                    ManagedChannel fallback = channel;
                    channel = standby.take();
                    port = NodePort.PEER;
                    open = Optional.of(channel);
                    fallback.shutdown();
                }
            }
            return failure.get();
        } finally {
            open = Optional.empty();
            copies.onLinkDown();
            outbox.detach();
            channel.shutdownNow();
        }
    }

    /** Returns the state after a failure, or empty when the link can return to the peer port. */
    private Optional<LinkState> gossip(ManagedChannel channel, StandbyConnection standby) throws InterruptedException {
        log.onConnection(address(port));
        GossipCall call = new GossipCall(outbox::flush);
        // The generated stub returns the observer that it passed to beforeStart.
        var stream = (ClientCallStreamObserver<io.quorumlb.proto.v1.GossipRequest>)
                PeerServiceGrpc.newStub(channel).gossip(call);
        outbox.attach(stream);
        lastResponseNanos = nanoTime.getAsLong();
        open = Optional.of(channel);
        copies.onLinkUp();
        Duration wait = timeouts.pingInterval();
        while (true) {
            Optional<Status> end = call.awaitEnd(wait);
            if (end.isPresent()) {
                return end.map(PeerLink::stateFor);
            }
            // A peer that rejects this node would have ended the stream by now.
            transitionTo(new LinkState.Connected());
            if (checkOtherPort(standby) && port == NodePort.RAFT) {
                outbox.detach();
                stream.cancel("the peer port works again", null);
                return Optional.empty();
            }
            Duration grace = confirmedByGossip ? timeouts.confirmationGrace() : Duration.ZERO;
            wait = timeouts.pingInterval().plus(grace).minusNanos(nanoTime.getAsLong() - lastResponseNanos);
            if (wait.toMillis() <= 0) {
                confirmedByGossip = false;
                Optional<LinkState> failure = ask(channel, timeouts.response().minus(grace));
                if (failure.isPresent()) {
                    return failure;
                }
                lastResponseNanos = nanoTime.getAsLong();
                wait = timeouts.pingInterval();
            }
        }
    }

    /** Returns true if the port that the link does not use has just responded. */
    private boolean checkOtherPort(StandbyConnection standby) {
        if (port == NodePort.PEER
                && raft.filter(other -> other.isChecked().test(peer)).isEmpty()) {
            reportFailed(List.of());
            return false;
        }
        Optional<Boolean> responded = standby.poll();
        responded.ifPresent(works -> reportFailed(works ? List.of() : List.of(port.other())));
        return responded.orElse(false);
    }

    /** A repeated success would only wake an idle node. */
    private void reportFailed(List<NodePort> failed) {
        if (!failed.isEmpty() || !portsReportedGood) {
            raft.ifPresent(other -> other.results().accept(new NodeEvent.PortsChecked(peer, failed)));
        }
        portsReportedGood = failed.isEmpty();
    }

    /** Pings the peer. Returns empty if it sent any response, otherwise the new link state. */
    private Optional<LinkState> ask(Channel channel, Duration limit) throws InterruptedException {
        try {
            var _ = HealthGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS)
                    .check(HealthCheckRequest.getDefaultInstance());
            return Optional.empty();
        } catch (StatusRuntimeException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException("interrupted while pinging a peer");
            }
            return switch (e.getStatus().getCode()) {
                case DEADLINE_EXCEEDED ->
                    Optional.of(new LinkState.Lost("no response within %d ms".formatted(limit.toMillis())));
                case UNAVAILABLE, CANCELLED, INTERNAL, UNKNOWN -> Optional.of(stateFor(e.getStatus()));
                case UNIMPLEMENTED -> Optional.of(RAFT_ONLY).filter(_ -> port == NodePort.RAFT);
                default -> Optional.empty();
            };
        }
    }

    private static LinkState stateFor(Status status) {
        String reason = Optional.ofNullable(status.getDescription())
                .map(text -> text.contains("GOAWAY") ? "the peer closed the connection" : text)
                .orElse(status.getCode().name());
        return switch (status.getCode()) {
            case PERMISSION_DENIED, INVALID_ARGUMENT, RESOURCE_EXHAUSTED, UNIMPLEMENTED ->
                new LinkState.Rejected(PlainText.of(reason, REASON_MAX));
            default -> new LinkState.Lost(PlainText.of(rootCauseMessage(status).orElse(reason), REASON_MAX));
        };
    }

    /**
     * Returns the message of the root cause: gRPC reports "io exception" where the kernel reports "Connection refused".
     */
    static Optional<String> rootCauseMessage(Status status) {
        Optional<String> message = Optional.empty();
        for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
            message = Optional.ofNullable(cause.getMessage()).or(() -> Optional.of("connection failed"));
        }
        return message;
    }

    private void transitionTo(LinkState next) {
        if (next instanceof LinkState.Lost && !(state instanceof LinkState.Lost)) {
            returned.drainPermits();
            awaitsReturn.set(true);
        }
        state = next;
        log.record(next);
    }
}
