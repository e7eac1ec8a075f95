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

/** Moves the pool to SRV records, and checks that it follows them. */
final class DnsMembers {
    private static final Duration HOLD = Duration.ofSeconds(4);
    private static final Duration DRAIN = Duration.ofSeconds(15);
    private static final Duration WAIT_MAX = Duration.ofMinutes(3);

    private final World world;

    DnsMembers(World world) {
        this.world = world;
    }

    /** Adds a host's record, or removes it unless it is the last. */
    static void toggleRecord(World world, int host, SeededRandom dice) {
        MemberKey key = world.topology.key(host);
        if (world.dns.records.remove(key) == null || world.dns.records.isEmpty()) {
            world.dns.records.put(key, new DnsTarget(dice.percent(25) ? 20 : 10, 1 + dice.below(2)));
        }
    }

    void start() {
        new DnsChecks(world, HOLD, DRAIN).watch();
        members().forEach(member -> world.dns.records.put(member.key(), new DnsTarget(10, 1)));
        DnsSource source = DnsSource.withDefaults("_web._tcp.test", 0)
                .withTtlMin(Duration.ofSeconds(1))
                .withSegment(Optional.of(world.topology.segments().getFirst()))
                .withHold(world.mischief.planted == PlantedBug.DRAINS_BEFORE_DNS_HOLD ? Duration.ofSeconds(1) : HOLD)
                .withDrain(DRAIN);
        List<Command.Edit> edits = new ArrayList<>(
                List.of(new Command.UpdatePool(SimTopology.POOL, PoolFields.DNS.to(Optional.of(source)))));
        members().forEach(member -> edits.add(new Command.DeleteMember(SimTopology.POOL, member.name())));
        SimNode node = world.nodes().getFirst();
        world.operators.overrideDisruption(node, pool());
        world.run(Duration.ofSeconds(1));
        world.operators.write(node, new Command.Batch(edits), _ -> {});
        awaitMatch();
    }

    /** Runs the world until the members equal the records and only the preferred priority serves. */
    void awaitMatch() {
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
                        .ifPresent(node -> world.operators.overrideDisruption(node, pool()));
            }
            world.run(Duration.ofSeconds(1));
        }
    }

    private SortedMap<MemberKey, Boolean> serving() {
        PoolGeneration current = world.latest().generation(pool().id()).orElseThrow();
        SortedMap<MemberKey, Boolean> serving = new TreeMap<>();
        members()
                .forEach(member ->
                        serving.put(member.key(), member.discovery().isPresent() && current.serves(member.id())));
        return serving;
    }

    private Pool pool() {
        return world.latest().model().pool(SimTopology.POOL).orElseThrow();
    }

    private List<Member> members() {
        return world.latest().model().presentMembersOf(pool().id());
    }

    private String problem() {
        return world.latest().discoveryProblems().getOrDefault(pool().id(), "");
    }
}
