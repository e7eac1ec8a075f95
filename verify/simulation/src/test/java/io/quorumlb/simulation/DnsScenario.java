package io.quorumlb.simulation;

import io.quorumlb.consensus.discovery.DnsTarget;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.DnsSource;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.MemberKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Moves the pool to SRV records, and then changes them and the DNS server's behaviour at random. */
final class DnsScenario {
    private static final Duration HOLD = Duration.ofSeconds(4);
    private static final Duration DRAIN = Duration.ofSeconds(15);
    private static final Duration WAIT_MAX = Duration.ofMinutes(3);

    private final World world;
    private final Operators operators;
    private final SeededRandom dice;
    private boolean changing = true;

    private DnsScenario(World world, Operators operators) {
        this.world = world;
        this.operators = operators;
        this.dice = new SeededRandom(world.settings.seed()).fork("DNS");
    }

    /** Returns the scenario for a world of kind {@link WorldSettings.Kind#CONNECTIONS}. */
    static Clients clients() {
        return withHold(HOLD);
    }

    /** Gives the pool another hold time than the checks expect. */
    static Clients withHold(Duration hold) {
        return (world, operators) -> new DnsScenario(world, operators).start(hold);
    }

    private Runnable start(Duration hold) {
        new DnsChecks(world, HOLD, DRAIN).watch();
        replaceRecords();
        DnsSource source = DnsSource.withDefaults("_web._tcp.test", 0)
                .withTtlMin(Duration.ofSeconds(1))
                .withSegment(Optional.of(world.topology.segments().getFirst()))
                .withHold(hold)
                .withDrain(DRAIN);
        List<Command.Edit> edits = new ArrayList<>(
                List.of(new Command.UpdatePool(SimTopology.POOL, PoolFields.DNS.to(Optional.of(source)))));
        members().forEach(member -> edits.add(new Command.DeleteMember(SimTopology.POOL, member.name())));
        SimNode node = world.nodes().getFirst();
        operators.overrideDisruption(node, pool());
        world.run(Duration.ofSeconds(1));
        operators.write(node, new Command.Batch(edits), _ -> {});
        awaitMatch();
        change();
        return () -> {
            changing = false;
            world.dns.mode = SimDns.Mode.COMPLETE;
            awaitMatch();
        };
    }

    private void change() {
        world.scheduler.after(dice.millis(500, 7_000), () -> {
            if (changing) {
                world.dns.mode = dice.percent(50) ? SimDns.Mode.COMPLETE : dice.pick(List.of(SimDns.Mode.values()));
                if (dice.percent(30)) {
                    replaceRecords();
                } else if (world.dns.records.size() > 1 && dice.percent(50)) {
                    world.dns.records.remove(dice.pick(List.copyOf(world.dns.records.keySet())));
                } else {
                    putRecord();
                }
                world.note(() -> "DNS is %s with %s".formatted(world.dns.mode, world.dns.records));
                change();
            }
        });
    }

    private void replaceRecords() {
        world.dns.records.clear();
        for (long count = dice.between(2, 5); count > 0; count--) {
            putRecord();
        }
    }

    private void putRecord() {
        int host = 1 + dice.below(WorldSettings.HOSTS_MAX);
        world.dns.records.put(world.topology.key(host), new DnsTarget(dice.percent(25) ? 20 : 10, 1 + dice.below(2)));
    }

    /** Runs the world until the members equal the records and only the preferred priority serves. */
    private void awaitMatch() {
        int preferred = world.dns.records.values().stream()
                .mapToInt(DnsTarget::priority)
                .min()
                .orElseThrow();
        SortedMap<MemberKey, Boolean> expected = new TreeMap<>();
        world.dns.records.forEach((key, target) -> expected.put(key, target.priority() == preferred));
        long end = world.now() + WAIT_MAX.toNanos();
        while (!serving().equals(expected) || !problem().isEmpty()) {
            if (world.now() > end) {
                throw new InvariantViolation(
                        Invariant.MEMBERS_FOLLOW_DNS,
                        "the serving members are %s instead of %s: %s".formatted(serving(), expected, problem()));
            }
            if (problem().contains("--guard disruption")) {
                world.nodes().stream()
                        .filter(SimNode::acting)
                        .findFirst()
                        .ifPresent(node -> operators.overrideDisruption(node, pool()));
            }
            world.run(Duration.ofSeconds(1));
        }
    }

    private SortedMap<MemberKey, Boolean> serving() {
        PoolGeneration current =
                world.checks.canon.latest().generation(pool().id()).orElseThrow();
        SortedMap<MemberKey, Boolean> serving = new TreeMap<>();
        members()
                .forEach(member ->
                        serving.put(member.key(), member.discovery().isPresent() && current.serves(member.id())));
        return serving;
    }

    private Pool pool() {
        return world.checks.canon.latest().model().pool(SimTopology.POOL).orElseThrow();
    }

    private List<Member> members() {
        return world.checks.canon.latest().model().presentMembersOf(pool().id());
    }

    private String problem() {
        return world.checks.canon.latest().discoveryProblems().getOrDefault(pool().id(), "");
    }
}
