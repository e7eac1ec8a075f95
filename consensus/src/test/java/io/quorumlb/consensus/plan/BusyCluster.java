package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.ClusterState.LastIds;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A cluster with one change per minute: services are created and deleted, members are replaced, drained and held, and
 * leadership moves between nodes with different clocks. Every planned generation is committed.
 */
final class BusyCluster {
    private static final int SERVICES = 12;
    private static final int MEMBERS = 4;
    private static final long START_MILLIS = Duration.ofDays(20_000).toMillis();
    private static final HealthMonitor MONITOR =
            TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3);

    final long seed;
    private final Random random;
    private ClusterState state = TestStates.latest();
    private long minute;
    private long clockErrorMillis;
    private long entries;
    private long refused;
    private int serial;

    private BusyCluster(long seed) {
        this.seed = seed;
        this.random = new Random(seed);
    }

    static BusyCluster young(long seed) {
        var site = new BusyCluster(seed);
        site.begin();
        return site;
    }

    static BusyCluster withFewIdsLeft(long seed) {
        var site = new BusyCluster(seed);
        ClusterState empty = site.state;
        site.state = empty.withLastIds(new LastIds(65_530, 65_400, 16_777_000, 65_400, 65_530, 0));
        site.begin();
        return site;
    }

    private void begin() {
        write(new Command.CreateSegment(new Segment(0, "p2", IpPrefix.parse("10.20.0.0/16"), new TreeMap<>())));
        for (int i = 0; i < SERVICES; i++) {
            createService();
        }
    }

    ClusterState state() {
        return state;
    }

    long entries() {
        return entries;
    }

    long refused() {
        return refused;
    }

    /** Returns how many pools, members and listeners there are, retired members among them. */
    int objects() {
        return state.model().pools().size()
                + state.model().members().size()
                + state.model().listeners().size();
    }

    void run(long minutes) {
        for (long end = minute + minutes; minute < end; minute++) {
            if (random.nextInt(500) == 0) {
                clockErrorMillis = random.nextLong(-600_000, 600_000);
            }
            change();
            state.timers().nextMillis().ifPresent(next -> {
                if (next <= Math.max(now(), state.requests().clockMillis())) {
                    apply(new Command.AdvanceClock(now()));
                }
            });
            plan();
        }
    }

    private void change() {
        List<Pool> pools = new ArrayList<>(state.model().pools().values());
        Pool pool = pools.get(random.nextInt(pools.size()));
        List<Member> members = state.model().presentMembersOf(pool.id());
        Member member = members.get(random.nextInt(members.size()));
        switch (random.nextInt(8)) {
            case 0, 1 -> {
                deleteService(pool, members);
                createService();
            }
            case 2, 3, 4 -> {
                if (members.size() <= MEMBERS) {
                    write(create(pool.name()));
                } else {
                    write(new Command.DrainMember(
                            pool.name(), members.getFirst().name(), OptionalLong.of(90_000)));
                }
            }
            case 5 -> write(new Command.HoldMember(pool.name(), member.name(), Health.DOWN, 120_000, "looks odd"));
            case 6 -> write(Command.setMemberWeight(pool.name(), member.name(), random.nextInt(50, 150)));
            default -> write(Command.setPoolMonitor(pool.name(), MONITOR));
        }
    }

    private void createService() {
        String name = "s" + serial++;
        List<Command.Edit> parts = new ArrayList<>();
        parts.add(new Command.CreatePool(TestObjects.pool(0, name, HashAlgoVersion.V2, 256, MONITOR)));
        for (int i = 0; i < MEMBERS; i++) {
            parts.add(create(name));
        }
        IpAddress vip = IpAddress.parse("192.0.%d.%d".formatted(serial / 250 % 250, 1 + serial % 250));
        parts.add(new Command.CreateListener(name, TestObjects.listener(0, name, vip, Protocol.TCP, 80, 0)));
        write(new Command.Batch(parts));
    }

    private Command.Edit create(String pool) {
        int at = serial++ % 60_000;
        var key = MemberKey.parse("10.20.%d.%d:8080".formatted(at / 250, 1 + at % 250));
        return new Command.CreateMember(pool, "p2", new Member(0, 0, 0, "m" + serial, key, 100, AdminState.ENABLED));
    }

    private void deleteService(Pool pool, List<Member> members) {
        List<Command.Edit> parts = new ArrayList<>();
        state.model().listenersOf(pool.id()).forEach(it -> parts.add(new Command.DeleteListener(it.name())));
        members.forEach(member -> parts.add(new Command.DeleteMember(pool.name(), member.name())));
        parts.add(new Command.DeletePool(pool.name()));
        write(new Command.Batch(parts));
    }

    /** Commits what follows for each pool, with everybody up. */
    private void plan() {
        for (Pool pool : List.copyOf(state.model().pools().values())) {
            SortedMap<Integer, Verdict> up = new TreeMap<>();
            state.model().membersOf(pool.id()).forEach(member -> up.put(member.id(), new Verdict.Up(3)));
            if (Planner.plan(state, pool, TestObjects.view(up)) instanceof Plan.Commit commit) {
                apply(commit.command());
            }
        }
    }

    private long now() {
        return START_MILLIS + Duration.ofMinutes(minute).toMillis() + clockErrorMillis;
    }

    private void write(Command command) {
        var origin = new Origin(
                new RequestId("r" + entries),
                "content",
                now(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                Optional.empty());
        apply(new Command.Requested(origin, command));
    }

    private void apply(Command command) {
        ApplyResult applied = StateMachine.apply(state, command);
        state = applied.state();
        entries++;
        refused += applied.outcome() instanceof Outcome.Rejected ? 1 : 0;
    }
}
