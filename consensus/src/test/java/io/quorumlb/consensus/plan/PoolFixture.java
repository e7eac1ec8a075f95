package io.quorumlb.consensus.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.GuardOverride;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.ReportedWeights;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.TableMember;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** A version 2 pool named web, with members be1, be2, ... (IDs 1, 2, ...) and a view of their health. */
final class PoolFixture {
    static final Verdict UP = new Verdict.Up(3);
    static final Verdict DOWN = new Verdict.Down(2);
    static final Verdict UNDECIDED = new Verdict.Undecided();
    static final int WEB = 1;

    ClusterState state = TestStates.latest();

    final SortedMap<Integer, Verdict> verdicts = new TreeMap<>();
    final SortedSet<Integer> disputed = new TreeSet<>();
    final SortedSet<Integer> young = new TreeSet<>();
    final SortedSet<Integer> lastSeenDown = new TreeSet<>();
    final SortedSet<Integer> flapping = new TreeSet<>();
    final SortedSet<Integer> unstable = new TreeSet<>();
    final SortedMap<Integer, Integer> recentlyDown = new TreeMap<>();
    final SortedSet<Integer> letIn = new TreeSet<>();
    final SortedSet<Integer> unreachable = new TreeSet<>();
    final SortedSet<Integer> timedOut = new TreeSet<>();
    final SortedSet<Integer> deleted = new TreeSet<>();
    final SortedSet<Integer> blocked = new TreeSet<>();
    PoolView.Phase moment = PoolView.Phase.FREE;

    /** Makes the pool with members of weight 1, all up. */
    static PoolFixture up(int members) {
        return up(members, TestStates.latest());
    }

    /** Like {@link #up(int)}, from one of the {@link TestStates}. */
    static PoolFixture up(int members, ClusterState initial) {
        var fixture = new PoolFixture();
        fixture.state = initial;
        fixture.apply(new Command.CreateSegment(new Segment(0, "p2", IpPrefix.parse("10.20.0.0/24"), new TreeMap<>())));
        var monitor = TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3);
        fixture.apply(new Command.CreatePool(TestObjects.pool(0, "web", HashAlgoVersion.V2, 1024, monitor)));
        for (int member = 1; member <= members; member++) {
            fixture.add(member);
        }
        fixture.commit();
        return fixture;
    }

    void add(int member) {
        var key = MemberKey.parse("10.20.0.%d:8080".formatted(member));
        apply(new Command.CreateMember("web", "p2", new Member(0, 0, 0, "be" + member, key, 1, AdminState.ENABLED)));
        verdicts.put(member, UP);
    }

    void apply(Command command) {
        var applied = StateMachine.apply(state, command);
        assertInstanceOf(Outcome.Done.class, applied.outcome(), applied.outcome()::toString);
        state = applied.state();
    }

    void guards(PoolGuards guards) {
        apply(Command.setPoolGuards("web", guards));
    }

    void drain(int... members) {
        for (int member : members) {
            apply(Command.setMemberAdmin("web", "be" + member, AdminState.DRAINED));
        }
    }

    void override(Guard... guards) {
        apply(new Command.OverrideGuards(
                "web", new GuardOverride(new TreeSet<>(List.of(guards)), state.generationNumber(WEB))));
    }

    void see(Verdict verdict, int... members) {
        for (int member : members) {
            verdicts.put(member, verdict);
        }
    }

    /** A majority sees the members down, another voter sees them up. */
    void dispute(int... members) {
        see(DOWN, members);
        for (int member : members) {
            disputed.add(member);
        }
    }

    Pool pool() {
        return state.model().pool("web").orElseThrow();
    }

    PoolGeneration current() {
        return state.generation(WEB).orElseThrow();
    }

    PoolView view() {
        return new PoolView(
                verdicts,
                disputed,
                young,
                lastSeenDown,
                flapping,
                unstable,
                recentlyDown,
                letIn,
                unreachable,
                deleted,
                moment,
                ReportedWeights.NONE,
                timedOut,
                new TreeSet<>(),
                blocked);
    }

    Plan plan() {
        return Planner.plan(state, pool(), view());
    }

    /** Commits what is planned and returns it. */
    Plan.Commit commit() {
        Plan.Commit commit = assertInstanceOf(Plan.Commit.class, plan());
        apply(commit.command());
        assertEquals(commit.command().expected(), current().build().digest(), "what is committed can be built");
        return commit;
    }

    /** Returns the ids of the members that take traffic. */
    List<Integer> eligible() {
        return current().eligible().stream().map(TableMember::id).toList();
    }

    /** Returns the codes of what is held, when nothing is committed. */
    List<String> held() {
        return assertInstanceOf(Plan.Held.class, plan()).holds().stream()
                .map(Hold::code)
                .toList();
    }

    static List<String> codes(Plan plan) {
        return plan.holds().stream().map(Hold::code).toList();
    }
}
