package io.quorumlb.simulation;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.sourcenat.NodeSourceNatRules;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.sourcenat.NatReplicator;
import io.quorumlb.ovs.sourcenat.log.ConnectionLog;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.ovs.sourcenat.peer.TableFullException;
import io.quorumlb.ovs.sourcenat.query.ConnectionQuery;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** The source NAT thread of one life of a controller: the real {@link NatReplicator} on virtual time. */
final class SimSourceNat {
    private static final Duration WAKE_UP = Duration.ofMillis(2);
    private static final Duration PAUSED_POLL = Duration.ofMillis(100);
    private static final Duration CALL_DEADLINE = Duration.ofSeconds(2);
    private static final Duration STATUS_PERIOD = Duration.ofMillis(500);
    private static final Duration RETRANSMISSION = Duration.ofMillis(200);

    final NatReplicator replicator;
    private final World world;
    private final SimNode node;
    private final int life;
    private final SeededRandom dice;
    private Optional<SourceNatRules> rules = Optional.empty();
    private Optional<OpenConnections> counts = Optional.empty();
    private Optional<NatStatus> status = Optional.empty();
    private long nextStatusAt;
    private long stepAt = Long.MAX_VALUE;
    private long notBefore;

    SimSourceNat(World world, SimNode node) {
        this.world = world;
        this.node = node;
        this.life = node.life();
        this.dice =
                new SeededRandom(world.settings.seed()).fork("source NAT of %s in life %d".formatted(node.id, life));
        this.replicator = new NatReplicator(
                node.ovs.openSourceNat(),
                () -> {
                    throw new IllegalStateException("the simulation has no kernel datapath");
                },
                (peer, request, result) -> new Call(world.find(new NodeId(peer)), request, result).start(),
                ConnectionLog.OFF,
                () -> node.now().nanos(),
                node::wallClock,
                () -> plan(WAKE_UP));
    }

    /** Takes the rules from the node's latest state. */
    @SuppressWarnings("ReferenceEquality") // unchanged rules keep their identity
    void onNodeStep() {
        Optional<SourceNatRules> current = NodeSourceNatRules.of(node.state());
        if (current.orElse(null) != rules.orElse(null)) {
            rules = current;
            current.ifPresent(it -> node.ovs.setTimeouts(it.timeouts()));
            plan(WAKE_UP);
        }
    }

    static SourceNatRules withoutRetries(SourceNatRules rules) {
        SwitchIntent intent = rules.intent()
                .withPools(rules.intent().pools().stream()
                        .map(pool -> pool.withConnectAttempts(1))
                        .toList());
        return new SourceNatRules(intent, rules.timeouts(), rules.peers(), rules.current(), rules.resets());
    }

    /** Returns true if a listener uses source NAT. */
    boolean isActive() {
        return rules.filter(SourceNatRules::isInUse).isPresent();
    }

    /** Runs a query to its end, without any time passing. */
    CompletableFuture<ConnectionQuery.Result> query(ConnectionQuery query) {
        if (!isActive()) {
            return CompletableFuture.completedFuture(ConnectionQuery.Result.NONE);
        }
        if (isPaused()) {
            return CompletableFuture.failedFuture(new TimeoutException("the switch is paused"));
        }
        try {
            CompletableFuture<ConnectionQuery.Result> result = replicator.query(query);
            while (!result.isDone()) {
                var _ = replicator.step(rules.orElseThrow());
            }
            return result;
        } catch (DatapathException | InterruptedException failed) {
            return CompletableFuture.failedFuture(failed);
        }
    }

    private boolean isAlive() {
        return node.life() == life && node.running();
    }

    private boolean isPaused() {
        return !node.acting() || node.ovs.isPaused();
    }

    private void plan(Duration delay) {
        long at = Math.max(notBefore, world.now() + delay.toNanos());
        if (at < stepAt) {
            stepAt = at;
            world.scheduler.at(at, () -> {
                if (stepAt == at) {
                    stepAt = Long.MAX_VALUE;
                    step();
                }
            });
        }
    }

    private void step() {
        if (!isAlive() || rules.isEmpty()) {
            return;
        }
        SourceNatRules given = world.settings.has(Trait.NO_RETRIES) ? withoutRetries(rules.get()) : rules.get();
        try {
            plan(isPaused() ? PAUSED_POLL : replicator.step(world.mischief.sourceNat.rules(given)));
        } catch (DatapathException failed) {
            world.note(node, () -> "source NAT fails: " + failed.getMessage());
            stepAt = Long.MAX_VALUE;
            notBefore = world.now() + NatReplicator.IDLE_DELAY.toNanos();
            plan(Duration.ZERO);
        }
        if (world.now() >= nextStatusAt && !status.equals(Optional.of(replicator.status()))) {
            nextStatusAt = world.now() + STATUS_PERIOD.toNanos();
            status = Optional.of(replicator.status());
            node.deliver(life, new NodeEvent.SourceNatObserved(status.get()));
        }
        if (!replicator.openConnections().equals(counts)) {
            counts = replicator.openConnections();
            node.deliver(life, new NodeEvent.ConnectionsCounted(counts));
        }
    }

    /** One call to a peer. A paused peer handles it when it resumes, even after the deadline. */
    private final class Call {
        private final Optional<SimNode> peer;
        private final NatPeers.Request request;
        private final Consumer<NatPeers.Result> consumer;
        private boolean finished;

        Call(Optional<SimNode> peer, NatPeers.Request request, Consumer<NatPeers.Result> consumer) {
            this.peer = peer;
            this.request = request;
            this.consumer = consumer;
        }

        void start() {
            request.copies().forEach(world.sourceNat::onCopy);
            world.scheduler.after(CALL_DEADLINE, () -> finish(new NatPeers.Failed("deadline exceeded")));
            peer.ifPresent(to -> transmit(node, to, () -> handle(to, to.life())));
        }

        private void transmit(SimNode from, SimNode to, Runnable arrival) {
            if (finished || !isAlive()) {
                return;
            }
            List<Duration> shared = world.gossip.delays(from.id, to.id, dice);
            List<Duration> own = world.sourceNatLinks.delays(from.id, to.id, dice);
            if (shared.isEmpty() || own.isEmpty()) {
                world.scheduler.after(RETRANSMISSION, () -> transmit(from, to, arrival));
            } else {
                world.scheduler.after(shared.getFirst().plus(own.getFirst()), arrival);
            }
        }

        private void handle(SimNode to, int peerLife) {
            Optional<SimSourceNat> receiver = to.sourceNat().filter(_ -> to.life() == peerLife);
            if (receiver.filter(SimSourceNat::isPaused).isPresent()) {
                world.scheduler.after(PAUSED_POLL, () -> handle(to, peerLife));
                return;
            }
            NatPeers.Result result = receiver.map(it -> it.receive(node, request))
                    .orElseGet(() -> new NatPeers.Failed("connection refused"));
            transmit(to, node, () -> finish(result));
        }

        private void finish(NatPeers.Result result) {
            if (!finished && isAlive()) {
                finished = true;
                consumer.accept(world.mischief.sourceNat.result(request, result));
            }
        }
    }

    private NatPeers.Result receive(SimNode sender, NatPeers.Request request) {
        try {
            List<NatCopy> found = replicator.receive(world.mischief.sourceNat.request(request));
            request.copies().forEach(copy -> world.note(node, () -> "stores from %s %s".formatted(sender.id, copy)));
            if (!request.wanted().isEmpty()) {
                found.forEach(world.sourceNat::onWanted);
                world.note(node, () -> "%s wants %s, and gets %s".formatted(sender.id, request.wanted(), found));
            }
            return new NatPeers.Done(found);
        } catch (TableFullException full) {
            return full.result();
        } catch (DatapathException failed) {
            return new NatPeers.Failed(failed.getMessage());
        }
    }
}
