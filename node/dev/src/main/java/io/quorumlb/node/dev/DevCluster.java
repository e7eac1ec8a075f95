package io.quorumlb.node.dev;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.state.StateWatch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/** Three nodes in one process, with fault injection. Thread-safe. */
final class DevCluster implements AutoCloseable {
    /** The time that a node keeps running to respond to the request that kills it. */
    private static final Duration SHUTDOWN_DELAY = Duration.ofMillis(200);

    private static final Duration CATCH_UP_MAX = Duration.ofSeconds(3);

    private final SortedMap<NodeId, DevNode> nodes = new TreeMap<>();
    private final Faults faults = new Faults();
    private final AtomicBoolean started = new AtomicBoolean();
    private final LogThread logs;
    private final Optional<DevTraffic> traffic;

    /** Completes when the last delayed kill has finished. */
    private CompletableFuture<Void> pendingStop = CompletableFuture.completedFuture(null);

    private DevCluster(DevPorts ports, SortedSet<NodeId> witnesses, boolean withTraffic) {
        var ids = new TreeSet<NodeId>();
        for (int number = 1; number <= DevPorts.NODES; number++) {
            ids.add(new NodeId("n" + number));
        }
        logs = new LogThread(
                ids,
                // In-process messages have a negligible but non-zero delay.
                (from, to) -> faults.partitioned(from, to) ? Optional.empty() : Optional.of(Duration.ofNanos(50_000)));
        var shared = new DevNode.Shared(ids, witnesses, ports, logs, faults, withTraffic, started::get);
        for (NodeId id : ids) {
            nodes.put(id, new DevNode(id, nodes.size() + 1, shared, self -> new DevEndpoint(self, this)));
        }
        traffic = withTraffic ? Optional.of(DevTraffic.start(List.copyOf(nodes.values()), faults)) : Optional.empty();
    }

    /** Starts all nodes, without witnesses and traffic. */
    static DevCluster start(DevPorts ports) throws IOException, InterruptedException {
        return start(ports, new TreeSet<>(), false);
    }

    /**
     * Starts all nodes.
     *
     * @param witnesses the nodes that forward nothing
     * @param withTraffic whether to simulate clients
     * @throws IOException if a port cannot be opened; no node runs then
     */
    static DevCluster start(DevPorts ports, SortedSet<NodeId> witnesses, boolean withTraffic)
            throws IOException, InterruptedException {
        var cluster = new DevCluster(ports, witnesses, withTraffic);
        List<Callable<Boolean>> starts = cluster.nodes.values().stream()
                .<Callable<Boolean>>map(node -> () -> {
                    node.start();
                    return true;
                })
                .toList();
        // Start in parallel: each node dials its peers at once, and retries only after a delay.
        // Virtual threads that load the same classes can pin all carriers, and then deadlock on a class loader's lock.
        try (var threads = Executors.newCachedThreadPool()) {
            for (Future<Boolean> started : threads.invokeAll(starts)) {
                started.get();
            }
            return cluster;
        } catch (ExecutionException e) {
            cluster.close();
            throw new IOException(e.getCause() instanceof IOException known ? known.getMessage() : e.toString(), e);
        }
    }

    /** Returns true if a node serves requests and accepts every feature of this version. */
    static boolean isReady(NodeState state) {
        return state.ready() && state.cluster().featureLevel() == FeatureLevel.known();
    }

    /** Waits until every node meets the condition. Returns false on timeout. */
    boolean await(Predicate<NodeState> condition, Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        for (DevNode node : nodes.values()) {
            Optional<StateWatch> watch = node.watch();
            if (watch.isEmpty() || !watch.get().await(condition, Duration.ofNanos(end - System.nanoTime()))) {
                return false;
            }
        }
        return true;
    }

    /** Ends the start. Until then no node reports that it is ready. */
    void markStarted() {
        started.set(true);
    }

    List<Fault> faults() {
        return faults.all();
    }

    /** Returns the node IDs. */
    List<NodeId> names() {
        return List.copyOf(nodes.keySet());
    }

    /** Returns the leader according to any node without a fault. */
    Optional<NodeId> leader() {
        return nodes.values().stream()
                .filter(node -> faults.all().stream()
                        .noneMatch(fault -> fault.name().equals(node.id().value())))
                .flatMap(node -> node.watch().stream())
                .map(watch -> watch.current())
                .flatMap(state -> switch (state.leadership()) {
                    case Leadership.Leading _ -> Optional.of(state.settings().self()).stream();
                    case Leadership.Following(long _, NodeId leader) -> Optional.of(leader).stream();
                    default -> Optional.<NodeId>empty().stream();
                })
                .findFirst();
    }

    /** Returns the latest configuration that any node has. */
    Model model() {
        return nodes.values().stream()
                .flatMap(node -> node.watch().stream())
                .map(StateWatch::current)
                .max((one, other) -> Long.compare(one.appliedIndex(), other.appliedIndex()))
                .map(state -> state.cluster().model())
                .orElseGet(Model::empty);
    }

    /** Returns the nodes that respond to clients. */
    List<DevNode> responsive() {
        return nodes.values().stream()
                .filter(node -> !faults.has(Fault.Kind.NODE, node.id()) && !faults.has(Fault.Kind.FROZEN, node.id()))
                .toList();
    }

    /** Returns the nodes that have not been killed. */
    List<DevNode> running() {
        return nodes.values().stream()
                .filter(node -> !faults.has(Fault.Kind.NODE, node.id()))
                .toList();
    }

    /**
     * Injects a fault.
     *
     * @param fault a fault that names an existing object
     * @param servingNode the node that is serving the request
     */
    synchronized void fail(Fault fault, NodeId servingNode) {
        if (faults.all().contains(fault)) {
            return;
        }
        if (fault.kind() == Fault.Kind.NODE) {
            // Killing a frozen node ends the freeze.
            heal(new Fault(Fault.Kind.FROZEN, fault.name()));
        }
        faults.add(fault);
        if (fault.kind().affectsNode()) {
            DevNode node = node(fault);
            switch (fault.kind()) {
                case NODE -> {
                    if (node.id().equals(servingNode)) {
                        pendingStop = CompletableFuture.runAsync(
                                node::kill,
                                CompletableFuture.delayedExecutor(SHUTDOWN_DELAY.toMillis(), TimeUnit.MILLISECONDS));
                    } else {
                        node.kill();
                    }
                }
                case FROZEN -> node.freeze();
                case SWITCH -> node.disconnectSwitch();
                case LINK, MEMBER, POOL -> {
                    // Senders and probers consult the faults themselves.
                }
            }
        }
    }

    /**
     * Heals a fault; does nothing if it is not active.
     *
     * @throws IllegalStateException if another process has taken a port of the killed node
     */
    synchronized void heal(Fault fault) {
        if (faults.all().stream().noneMatch(fault::equals)) {
            return;
        }
        faults.remove(fault);
        if (fault.kind().affectsNode()) {
            DevNode node = node(fault);
            switch (fault.kind()) {
                case NODE -> restart(node, fault);
                case FROZEN -> node.thaw();
                case SWITCH -> node.reconnectSwitch();
                case LINK, MEMBER, POOL -> {
                    // As above.
                }
            }
        }
    }

    /** Restarts a node and waits briefly until it has caught up. */
    private void restart(DevNode node, Fault fault) {
        long known = nodes.values().stream()
                .flatMap(other -> other.watch().stream())
                .mapToLong(watch -> watch.current().appliedIndex())
                .max()
                .orElse(0);
        pendingStop.join();
        try {
            node.start();
            boolean _ = node.watch().orElseThrow().await(state -> state.appliedIndex() >= known, CATCH_UP_MAX);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            faults.add(fault);
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    private DevNode node(Fault fault) {
        return Optional.ofNullable(nodes.get(new NodeId(fault.name())))
                .orElseThrow(() -> new IllegalArgumentException("unknown node " + fault.name()));
    }

    @Override
    public void close() {
        traffic.ifPresent(DevTraffic::close);
        List<DevNode> all = new ArrayList<>(nodes.values());
        Collections.reverse(all);
        all.parallelStream().forEach(DevNode::stop);
        logs.close();
    }
}
