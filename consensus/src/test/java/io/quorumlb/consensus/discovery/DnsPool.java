package io.quorumlb.consensus.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.edit.ClusterPortRule;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.ClusterPorts;
import io.quorumlb.consensus.model.Discovery;
import io.quorumlb.consensus.model.DnsSource;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.plan.Planner;
import io.quorumlb.consensus.plan.PoolView;
import io.quorumlb.consensus.plan.Verdict;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.wire.EntryCodec;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A pool with a DNS name and a listener, driven by both planners. Host N is 10.20.0.N:8080. */
final class DnsPool {
    static final int ID = 1;

    ClusterState state = TestStates.latest();
    final SortedSet<Integer> down = new TreeSet<>();
    ClusterPortRule portRule = new ClusterPortRule(ClusterPorts.DEFAULT, _ -> Optional.empty());
    private DnsListing listing = DnsListing.unknown("");

    /** Creates the pool; with port 0 it uses SRV records. */
    DnsPool(int port) {
        apply(new Command.CreateSegment(new Segment(
                0, "p2", IpPrefix.parse("10.20.0.0/24"), new TreeMap<>(Map.of(new NodeId("n1"), key(251).address())))));
        apply(new Command.CreatePool(plain("web").withDns(Optional.of(DnsSource.withDefaults("web.test", port)))));
        apply(new Command.CreateListener(
                "web",
                TestObjects.listener(0, "http", IpAddress.parse("192.0.2.1"), Traffic.port(Protocol.TCP, 80), 0)));
    }

    static Pool plain(String name) {
        return Pool.withDefaults(
                0,
                name,
                HashAlgoVersion.V2,
                1024,
                TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3));
    }

    static MemberKey key(int host) {
        return MemberKey.parse("10.20.%d.%d:8080".formatted(host / 256, host % 256));
    }

    static String name(int host) {
        return Discovery.memberName(key(host));
    }

    private static int host(MemberKey key) {
        return key.ipv4().orElseThrow().bits() & 0xffff;
    }

    static Command createStatic(String pool, int host) {
        return new Command.CreateMember(
                pool, "p2", new Member(0, 0, 0, "be" + host, key(host), 100, AdminState.ENABLED));
    }

    /** Applies a command through the codecs of the log and of snapshots, which backups also use. */
    void apply(Command command) {
        assertEquals(command, EntryCodec.fromWire(EntryCodec.toWire(command)));
        ApplyResult result = StateMachine.apply(state, command);
        assertInstanceOf(Outcome.Done.class, result.outcome(), result.outcome()::toString);
        state = result.state();
        assertEquals(state, SnapshotCodec.fromWire(SnapshotCodec.toWire(state)));
    }

    String rejection(Command command) {
        return assertInstanceOf(
                        Outcome.Rejected.class,
                        StateMachine.apply(state, command).outcome())
                .message();
    }

    /** Lists exactly these hosts for longer than the hold time. */
    void list(int... hosts) {
        list(IntStream.of(hosts).boxed().collect(Collectors.toMap(host -> host, _ -> DnsTarget.PLAIN)));
    }

    void list(Map<Integer, DnsTarget> targets) {
        SortedMap<MemberKey, DnsTarget> listed = new TreeMap<>();
        targets.forEach((host, target) -> listed.put(key(host), target));
        SortedSet<MemberKey> gone = new TreeSet<>();
        state.model().presentMembersOf(ID).forEach(member -> gone.add(member.key()));
        gone.removeAll(listed.keySet());
        listing = new DnsListing(listed, gone, "");
        settle();
    }

    void fail() {
        listing = DnsListing.unknown("no response");
        settle();
    }

    Optional<Command.SyncDiscovered> plan() {
        SortedMap<Integer, Health> health = new TreeMap<>();
        state.model()
                .membersOf(ID)
                .forEach(
                        member -> health.put(member.id(), down.contains(host(member.key())) ? Health.DOWN : Health.UP));
        return DiscoveryPlanner.plan(state, state.model().pool("web").orElseThrow(), listing, health, portRule);
    }

    /** Commits plans until there are none. No guard may hold a generation. */
    void settle() {
        for (int round = 0; round < 20; round++) {
            state.model().pools().values().forEach(this::commitGeneration);
            Optional<Command.SyncDiscovered> next = plan();
            if (next.isEmpty()) {
                return;
            }
            apply(next.get());
        }
        throw new AssertionError("discovery does not settle: " + plan());
    }

    private void commitGeneration(Pool pool) {
        SortedMap<Integer, Verdict> verdicts = new TreeMap<>();
        state.model()
                .membersOf(pool.id())
                .forEach(member -> verdicts.put(
                        member.id(), down.contains(host(member.key())) ? new Verdict.Down(3) : new Verdict.Up(3)));
        Plan plan = Planner.plan(state, pool, PoolView.of(verdicts));
        assertEquals(List.of(), plan.holds());
        if (plan instanceof Plan.Commit commit) {
            apply(commit.command());
        }
    }

    void pass(Duration time) {
        apply(new Command.AdvanceClock(state.requests().clockMillis() + time.toMillis()));
        settle();
    }

    Member member(int host) {
        return state.model().member(ID, name(host)).orElseThrow();
    }

    List<Integer> members() {
        return state.model().presentMembersOf(ID).stream()
                .map(member -> host(member.key()))
                .sorted()
                .toList();
    }

    List<Integer> serving() {
        return serving(ID);
    }

    List<Integer> serving(int pool) {
        return state.generation(pool).orElseThrow().eligible().stream()
                .map(member -> host(member.key()))
                .sorted()
                .toList();
    }

    String problem() {
        return state.discoveryProblems().getOrDefault(ID, "");
    }
}
