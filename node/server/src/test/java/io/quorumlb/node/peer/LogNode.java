package io.quorumlb.node.peer;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.RejectedPeer;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.raft.FreePorts;
import io.quorumlb.consensus.raft.LogStart;
import io.quorumlb.consensus.raft.RaftSettings;
import io.quorumlb.consensus.raft.RatisLog;
import io.quorumlb.node.tls.RenewalStore;
import io.quorumlb.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The real Raft log of one node of a loopback cluster, with its certificate. */
final class LogNode implements AutoCloseable {
    private static final Duration LIMIT = Await.HANG;

    final List<RejectedPeer> refused = new CopyOnWriteArrayList<>();
    private final AtomicInteger checks = new AtomicInteger();
    final PeerAccess peers;
    final RatisLog log;
    private final String port;
    private volatile boolean stopped;
    private volatile long revision;
    private volatile Leadership leadership = new Leadership.Searching(0);

    /**
     * Starts the log.
     *
     * @param self who it says it is
     * @param certified whose certificate it has
     */
    LogNode(
            NodeId self,
            NodeId certified,
            SortedMap<NodeId, String> addresses,
            Path directory,
            Optional<PeerSettings> settings)
            throws Exception {
        this(settings(self, addresses, directory), certified, settings);
    }

    LogNode(RaftSettings raft, NodeId certified, Optional<PeerSettings> settings) throws Exception {
        SortedMap<NodeId, String> addresses = raft.peers();
        port = addresses.firstEntry().getValue().replaceFirst(".*:", "");
        peers = PeerAccess.open(
                settings,
                certified,
                new TreeSet<>(addresses.keySet()),
                _ -> checks.incrementAndGet(),
                refused::add,
                RenewalStore.NONE);
        log = RatisLog.open(raft, peers.raftTls(addresses), _ -> true, refused::add, this::heard);
        peers.acceptRaftPeers(log::configuredPeers);
    }

    static RaftSettings settings(NodeId self, SortedMap<NodeId, String> addresses, Path directory) {
        return new RaftSettings(
                self,
                addresses,
                "test",
                directory.resolve(self.value()),
                "",
                Duration.ofMillis(300),
                Duration.ofMillis(600),
                LogStart.FOUND);
    }

    /** Returns n1 to n3 with ports that nobody listens at. */
    static SortedMap<NodeId, String> addresses() {
        SortedMap<NodeId, String> addresses = new TreeMap<>();
        for (int i = 1; i <= 3; i++) {
            addresses.put(new NodeId("n" + i), "127.0.0.1:" + FreePorts.next());
        }
        return addresses;
    }

    private void heard(LogEvent event) {
        switch (event) {
            case LogEvent.Advanced(long _, var state) -> {
                revision = state.revision();
                SortedMap<NodeId, String> members = new TreeMap<>();
                state.nodes().members().forEach((id, node) -> members.put(id, node.address() + ":" + port));
                if (!members.isEmpty()) {
                    peers.setNodes(members);
                }
            }
            case LogEvent.LeadershipChanged(var now) -> leadership = now;
            case LogEvent.DiskLatencyChanged _, LogEvent.ConditionChanged _ -> {
                // A busy machine.
            }
            case LogEvent.Failed _ -> stopped = true;
        }
    }

    /** Waits until each of the nodes has looked at its files once more from beginning to end. */
    static void awaitCheck(Collection<LogNode> nodes) {
        // One may have begun before.
        List<BooleanSupplier> looked =
                nodes.stream().map(node -> node.looked(node.checks.get() + 2)).toList();
        await("a look at the files of each node", () -> looked.stream().allMatch(BooleanSupplier::getAsBoolean));
    }

    private BooleanSupplier looked(int enough) {
        return () -> checks.get() >= enough;
    }

    long revision() {
        return revision;
    }

    boolean leads() {
        return leadership instanceof Leadership.Leading;
    }

    boolean hasLeader() {
        return leads() || leadership instanceof Leadership.Following;
    }

    /** Returns true if the segment with the number was committed here. */
    boolean commits(int number) throws Exception {
        var segment = new Command.CreateSegment(new Segment(
                0,
                "s" + number,
                IpPrefix.parse("10.%d.%d.0/24".formatted(number / 256, number % 256)),
                new TreeMap<>()));
        return commits(segment);
    }

    /** Returns true if an entry was committed here that leaves the state as it is. */
    boolean commitsNothing() throws Exception {
        return commits(new Command.DeletePool("none"));
    }

    boolean hasStopped() {
        return stopped;
    }

    boolean commits(Command command) throws Exception {
        return log.propose(command).get(LIMIT.toSeconds(), TimeUnit.SECONDS) instanceof ProposeOutcome.Committed;
    }

    static void await(String what, BooleanSupplier condition) {
        long end = System.nanoTime() + LIMIT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("not within %s: %s".formatted(LIMIT, what));
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    @Override
    public void close() {
        log.close();
        peers.close();
    }
}
