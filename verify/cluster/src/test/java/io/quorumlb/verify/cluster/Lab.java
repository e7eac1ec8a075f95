package io.quorumlb.verify.cluster;

import com.github.dockerjava.api.DockerClient;
import io.quorumlb.ovs.testbed.LabScript;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.InstallState;
import io.quorumlb.proto.v1.NodeReport;
import io.quorumlb.proto.v1.PoolGuards;
import io.quorumlb.proto.v1.PoolStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.testcontainers.DockerClientFactory;

/**
 * The running lab. {@code cluster-compose/up} creates it, and it is removed afterwards unless it existed before or
 * {@code QUORUMLB_KEEP_SITE=1} is set. With {@code QUORUMLB_SITE_AS_IS=1} the tests use the running lab without rebuilding its
 * images.
 */
final class Lab implements AutoCloseable {
    static final List<String> NODES = List.of("n1", "n2", "n3");

    /** After a node's first fault, its gateways return within this time. Each further fault prolongs the delay. */
    static final Duration FIRST_FAILBACK = Duration.ofSeconds(15);

    static final List<String> MEMBERS = List.of("be1", "be2", "be3", "be4");

    /** All four members with weight 1 in all pools. */
    static final PoolDigests ALL = new PoolDigests("0a16713c5a9eb94d", "65f16cb21de37719", "8b5de897ec327e0a");

    /** Member be1 is out of all pools. */
    static final PoolDigests WITHOUT_BE1 = new PoolDigests("6c5bb0a164d76e61", "79a09eab725fffd2", "ffb66a8b2929c87f");

    /** Member be1 is out of pool web only. */
    static final PoolDigests WEB_WITHOUT_BE1 = ALL.withWeb(WITHOUT_BE1.web());

    /** Member be2 is out of pool web only. */
    static final PoolDigests WEB_WITHOUT_BE2 = ALL.withWeb("482eb2d115fcc6b5");

    private static final Duration IDLE_TIMEOUT_MIN = Duration.ofSeconds(10);

    private final DockerClient docker = DockerClientFactory.instance().client();
    private final SortedMap<String, NodeApi> apis = new TreeMap<>();
    private final SortedMap<String, PoolGuards> guards = new TreeMap<>();
    private final boolean existed;

    private Lab() {
        existed = !docker.listContainersCmd()
                .withNameFilter(List.of("^/quorumlb-n1$"))
                .exec()
                .isEmpty();
        NODES.forEach(node -> apis.put(node, new NodeApi(node)));
    }

    /** Starts the lab and waits until it has converged. */
    static Lab up() {
        LabScript.run("cluster-compose/engine", "start");
        var lab = new Lab();
        if (lab.existed) {
            lab.heal();
        }
        if (System.getenv("QUORUMLB_SITE_AS_IS") == null) {
            LabScript.run("cluster-compose/up");
        }
        lab.restoreMembers();
        lab.awaitConverged(ALL);
        lab.disableFlapGuard();
        return lab;
    }

    /** Attaches to a running lab, which is left running. */
    static Lab running() {
        var lab = new Lab();
        if (!lab.existed) {
            throw new IllegalStateException("the site is not up; start it: make up");
        }
        lab.disableFlapGuard();
        return lab;
    }

    /** Disables the flapping guard. It is restored on close if the lab stays up. */
    private void disableFlapGuard() {
        NodeApi node = api(leader());
        for (LabPool pool : LabPool.values()) {
            guards.put(pool.poolName(), node.setGuards(pool.poolName(), PoolGuards.getDefaultInstance()));
            node.setGuards(
                    pool.poolName(), PoolGuards.newBuilder().setFlapLimit(0).build());
        }
    }

    private void restoreGuards() {
        guards.forEach((pool, before) -> api(leader()).setGuards(pool, before));
    }

    NodeApi api(String node) {
        return Optional.ofNullable(apis.get(node)).orElseThrow(() -> new IllegalArgumentException("no node " + node));
    }

    Container container(String host) {
        return new Container(docker, host);
    }

    Router router() {
        return new Router(container("router"));
    }

    /** Opens connections to the VIP of pool web, given the arguments of the client's {@code connect}. */
    Traffic traffic(String... arguments) {
        return traffic(LabPool.WEB, arguments);
    }

    /** Opens connections to the VIP of a pool. */
    Traffic traffic(LabPool pool, String... arguments) {
        return Traffic.send(container("client"), pool, arguments);
    }

    /** Starts connections to the VIP of pool web and returns at once. */
    CompletableFuture<Traffic> startTraffic(String... arguments) {
        CompletableFuture<Traffic> traffic = new CompletableFuture<>();
        Thread.ofVirtual().name("traffic").start(() -> {
            try {
                traffic.complete(traffic(arguments));
            } catch (RuntimeException e) {
                traffic.completeExceptionally(e);
            }
        });
        return traffic;
    }

    SwitchDump dump(String node) {
        return SwitchDump.of(container(node));
    }

    /** Returns a node's flows once they have been unchanged for a second. */
    SwitchDump stableDump(String node) {
        var last = new AtomicReference<>(dump(node));
        var same = new AtomicReference<>(PollTimer.start());
        PollTimer.start().until("the flows of " + node + " rest", () -> {
            SwitchDump now = dump(node);
            if (!now.rows().equals(last.getAndSet(now).rows())) {
                same.set(PollTimer.start());
            }
            return same.get().elapsed().toMillis() > 1000 ? Optional.empty() : Optional.of("they have just changed");
        });
        return last.get();
    }

    /**
     * Ends the handovers that earlier tests have left. During a handover, a change of routes resets the handshakes in
     * flight, because only established connections are copied.
     */
    void endHandovers() {
        NodeApi node = api(leader());
        List<String> pools = node.poolsInHandover();
        try {
            pools.forEach(pool -> node.setIdleTimeouts(pool, IDLE_TIMEOUT_MIN));
            PollTimer.start()
                    .until(
                            "the handovers end",
                            () -> node.poolsInHandover().stream().findFirst());
        } finally {
            pools.forEach(pool -> node.setIdleTimeouts(pool, Duration.ZERO));
        }
        awaitConverged(ALL);
    }

    /** Returns all nodes but the given one. */
    static List<String> others(String node) {
        return NODES.stream().filter(other -> !other.equals(node)).toList();
    }

    /** Returns the node that leads, as soon as all nodes agree on one. */
    String leader() {
        SortedSet<String> leaders = new TreeSet<>();
        PollTimer.start().until("all nodes know the same leader", () -> {
            leaders.clear();
            apis.values().forEach(api -> leaders.add(api.leader()));
            boolean agreed = leaders.size() == 1 && !leaders.first().isEmpty();
            return agreed ? Optional.empty() : Optional.of("they say " + leaders);
        });
        return leaders.first();
    }

    /** Returns a mismatch unless the node reports these tables as both installed and committed. */
    Optional<String> installed(String node, PoolDigests tables) {
        NodeReport report = api(node).report();
        boolean ok = PoolDigests.installed(report).equals(tables)
                && report.getPoolsList().stream()
                        .filter(pool -> LabPool.isId(pool.getPoolId()))
                        .allMatch(pool -> pool.getExpectedDigest().equals(pool.getInstalledDigest())
                                && pool.getState() == InstallState.INSTALL_STATE_CONVERGED);
        return ok ? Optional.empty() : Optional.of(node + " says " + report.getPoolsList());
    }

    /** Waits until each node reports the tables as installed, then checks them against its switch. */
    Duration awaitInstalled(PollTimer since, List<String> nodes, PoolDigests tables) {
        return awaitInstalled(since, nodes, tables, Duration.ZERO);
    }

    Duration awaitInstalled(PollTimer since, List<String> nodes, PoolDigests tables, Duration usual) {
        Duration took = since.until(
                "tables " + tables + " on " + nodes,
                usual,
                () -> nodes.stream()
                        .map(node -> installed(node, tables))
                        .flatMap(Optional::stream)
                        .findFirst());
        for (String node : nodes) {
            PoolDigests found = dump(node).tables();
            if (!found.equals(tables)) {
                throw new AssertionError("%s says %s is installed, its switch holds %s".formatted(node, tables, found));
            }
        }
        return took;
    }

    /** Waits until every gateway address is back on its preferred owner. */
    void awaitGatewaysReturned() {
        PollTimer timer = PollTimer.start();
        timer.until("all gateways at home", () -> api(NODES.getFirst()).recallGateways(timer));
    }

    /** Waits until every node sees the whole cluster converged on the tables, all announce and the router has all routes. */
    Duration awaitConverged(PoolDigests tables) {
        return awaitConverged(tables, Duration.ZERO);
    }

    Duration awaitConverged(PoolDigests tables, Duration usual) {
        var since = PollTimer.start();
        since.until(
                "cluster converged on " + tables,
                usual,
                () -> NODES.stream()
                        .map(node -> unconverged(api(node).status(), tables))
                        .flatMap(Optional::stream)
                        .findFirst());
        since.until("three routes to each VIP", usual, () -> {
            var hops = router().hops();
            boolean all = hops.values().stream().allMatch(nodes -> nodes.size() == NODES.size());
            return all ? Optional.empty() : Optional.of("only " + hops);
        });
        return awaitInstalled(since, NODES, tables, usual);
    }

    private static Optional<String> unconverged(GetClusterStatusResponse status, PoolDigests tables) {
        boolean ok = status.getConverged()
                && PoolDigests.of(pool -> expected(status, pool)).equals(tables)
                && status.getNodesList().stream()
                        .allMatch(node -> node.getReport().getAnnounced());
        return ok
                ? Optional.empty()
                : Optional.of("%s says %s, pools %s"
                        .formatted(status.getAnsweredBy(), status.getVerdict(), status.getPoolsList()));
    }

    private static String expected(GetClusterStatusResponse status, LabPool pool) {
        return status.getPoolsList().stream()
                .filter(one -> one.getName().equals(pool.poolName()) && one.getId() == pool.id())
                .map(PoolStatus::getExpectedDigest)
                .findFirst()
                .orElse("");
    }

    /** Reverts the container faults that a finished or interrupted test left behind. */
    void heal() {
        router().unpin();
        docker.listContainersCmd()
                .withShowAll(true)
                .withLabelFilter(Map.of("com.docker.compose.project", "quorumlb"))
                .exec()
                .forEach(container -> {
                    if ("paused".equals(container.getState())) {
                        docker.unpauseContainerCmd(container.getId()).exec();
                    } else if ("exited".equals(container.getState())) {
                        docker.startContainerCmd(container.getId()).exec();
                    }
                });
    }

    /** Enables every member and restores its weight. */
    void restoreMembers() {
        PollTimer.start().until("all members are as they were", () -> {
            NodeApi node = api(leader());
            node.members().forEach(status -> node.restore(status.getMember()));
            return Optional.empty();
        });
    }

    /** Recreates the lab without its data, with any additional compose files. */
    void recreate(String... additional) {
        LabScript.run("cluster-compose/compose", "down", "--volumes");
        String overrides = System.getenv().getOrDefault("QUORUMLB_OVERRIDES", "") + " " + String.join(" ", additional);
        LabScript.run(Map.of("QUORUMLB_OVERRIDES", overrides), "cluster-compose/up");
        disableFlapGuard();
    }

    /**
     * Recreates one node's container if its image or configuration has changed, and keeps its data.
     *
     * @param peerTls the value of {@code peers.tls}
     */
    void replace(String node, String peerTls) {
        LabScript.run(Map.of("QUORUMLB_PEER_TLS", peerTls), "cluster-compose/compose", "up", "-d", "--no-deps", node);
    }

    @Override
    public void close() {
        boolean stays = existed || System.getenv("QUORUMLB_KEEP_SITE") != null;
        if (stays) {
            restoreGuards();
        }
        apis.values().forEach(NodeApi::close);
        if (!stays) {
            LabScript.run("cluster-compose/down");
        }
    }
}
