package io.quorumlb.simulation;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.GuardOverride;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.maglev.MemberKey;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Steady writes over a log that commits more slowly than they arrive, while a member dies and recovers. Some runs then lose the leader. */
final class WriteLoad {
    /** The longest one-way delay of a log message. */
    static final Duration LOG_DELAY_MAX = Duration.ofMillis(80);

    /** The delay is the sum of this many random parts, so that no round trip fits between two writes. */
    private static final int DELAY_PARTS = 4;

    private static final Duration PERIOD = Duration.ofMillis(20);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final String OTHER_POOL = "other";
    private static final int POOLS = 12;
    private static final int VICTIM = 1;

    /** The object that the writes change. */
    enum Target {
        /** A setting of another pool. */
        OTHER_POOL,
        /** The weights of the dead member's pool. */
        WEIGHTS,
        /** Drains and enables in that pool. */
        DRAINS,
        /** Members of that pool are created and deleted. */
        MEMBERS,
        /** Overrides of that pool's guards, each of which rejects a generation in flight. */
        OVERRIDES,
        /** The weights of so many other pools that their generations are queued. */
        MANY_POOLS
    }

    private final World world;
    private final Operators operators;
    private final Target target;
    private long writes;
    private boolean running = true;

    WriteLoad(World world, Operators operators, Target target) {
        this.world = world;
        this.operators = operators;
        this.target = target;
    }

    /** Runs the scenario, and checks that the member leaves and returns in time. */
    void run() {
        Pool web = world.latest().model().pool(SimTopology.POOL).orElseThrow();
        operators.write(leader(), new Command.CreatePool(web.withId(0).withName(OTHER_POOL)), _ -> {});
        if (target == Target.MANY_POOLS) {
            createPools(web);
        }
        var slow = Collections.nCopies(
                DELAY_PARTS, new SimNetwork.Impairment((_, _) -> true, 0, LOG_DELAY_MAX.dividedBy(DELAY_PARTS), 0));
        slow.forEach(world.logLinks::add);
        write();
        world.run(Duration.ofMillis(500));
        int victim = world.checks
                .canon
                .latest()
                .model()
                .member(web.id(), SimTopology.hostName(VICTIM))
                .orElseThrow()
                .id();
        MemberHosts.Impairment dead =
                (_, host, _) -> host == VICTIM ? Optional.of(MemberHosts.refused()) : Optional.empty();
        world.hosts.add(dead);
        await(
                ConvergenceBound.underLoad(world.settings),
                "died and still has slots",
                node -> !node.ovs.owners().getOrDefault(web.id(), List.of()).contains(victim));
        world.hosts.remove(dead);
        await(
                ConvergenceBound.underLoad(world.settings)
                        .plus(ConvergenceBound.flapping(web.guards().flapping())),
                "recovered and has no slots",
                node -> node.ovs.owners().getOrDefault(web.id(), List.of()).contains(victim));
        if (target == Target.WEIGHTS || target == Target.OTHER_POOL) {
            new LeaderLossUnderLoad(world, operators, OTHER_POOL).run(() -> running = false);
        }
        running = false;
        slow.forEach(world.logLinks::remove);
    }

    private void createPools(Pool template) {
        Model model = world.latest().model();
        Member original =
                model.member(template.id(), SimTopology.hostName(VICTIM + 1)).orElseThrow();
        String segment =
                model.segments().find(original.segmentId()).orElseThrow().name();
        for (int i = 0; i < POOLS; i++) {
            String pool = OTHER_POOL + i;
            var key = new MemberKey(original.key().address(), 20_000 + i);
            operators.write(
                    leader(),
                    new Command.Batch(List.of(
                            new Command.CreatePool(template.withId(0).withName(pool)),
                            new Command.CreateMember(
                                    pool, segment, original.withIds(0, 0, 0).withKey(key)))),
                    _ -> {});
        }
        world.run(ConvergenceBound.underLoad(world.settings));
    }

    private void await(Duration bound, String otherwise, Predicate<SimNode> done) {
        long end = world.now() + bound.toNanos();
        while (!world.forwarders().stream().allMatch(done)) {
            if (world.now() > end) {
                throw new InvariantViolation(
                        Invariant.HEALTH_CHANGES_UNDER_WRITE_LOAD,
                        "%s %s after %d ms of writes to %s"
                                .formatted(SimTopology.hostName(VICTIM), otherwise, bound.toMillis(), target));
            }
            world.run(POLL);
        }
    }

    private SimNode leader() {
        return world.nodes().stream()
                .filter(node -> node.state().leadership() instanceof Leadership.Leading)
                .findFirst()
                .orElse(world.nodes().getFirst());
    }

    /** Sends a write each period, without waiting for the earlier ones. */
    private void write() {
        if (running) {
            writes++;
            operators.write(leader(), next(), _ -> {});
            world.scheduler.after(PERIOD, this::write);
        }
    }

    private Command next() {
        boolean even = writes % 2 == 0;
        String neighbour = SimTopology.hostName(VICTIM + 1);
        return switch (target) {
            case OTHER_POOL -> Command.setMinEligible(OTHER_POOL, 1 + (int) writes);
            case MANY_POOLS -> Command.setMemberWeight(OTHER_POOL + writes % POOLS, neighbour, 1 + (int) (writes % 5));
            case WEIGHTS -> Command.setMemberWeight(SimTopology.POOL, neighbour, 1 + (int) (writes % 3));
            case DRAINS ->
                Command.setMemberAdmin(SimTopology.POOL, neighbour, even ? AdminState.ENABLED : AdminState.DRAINED);
            case MEMBERS ->
                even
                        ? world.topology.createMember(WorldSettings.HOSTS_MAX, 1)
                        : new Command.DeleteMember(SimTopology.POOL, SimTopology.hostName(WorldSettings.HOSTS_MAX));
            case OVERRIDES -> {
                ClusterState state = leader().state().cluster();
                // A different set each time; none of these guards holds anything here.
                List<Guard> all = List.of(Guard.SETTLING, Guard.DISRUPTION, Guard.MASS_FAILURE, Guard.FLAPPING);
                var guards = new TreeSet<>(all);
                guards.removeIf(guard -> ((1 + writes % 15) >> all.indexOf(guard) & 1) == 0);
                yield new Command.OverrideGuards(
                        SimTopology.POOL,
                        new GuardOverride(
                                guards, state.generationNumber(state.history().firstKey())));
            }
        };
    }
}
