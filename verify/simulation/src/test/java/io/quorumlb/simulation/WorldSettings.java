package io.quorumlb.simulation;

import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.monitor.DnsQuestion;
import io.quorumlb.consensus.monitor.ExpectedHttpResponse;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.monitor.HttpHeaders;
import io.quorumlb.consensus.monitor.HttpMethod;
import io.quorumlb.consensus.monitor.HttpProbeRequest;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.ProbeStep;
import io.quorumlb.consensus.monitor.ProbeTls;
import io.quorumlb.consensus.monitor.StatusCodes;
import io.quorumlb.net.EmptyPolicy;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The installation that a run starts with. The seed and the traits determine the other components.
 *
 * @param seed the source of all randomness
 * @param voters the number of nodes that vote, from n1 on
 * @param tick the longest time between two steps of an active node
 */
record WorldSettings(
        long seed,
        int nodes,
        int voters,
        Set<Trait> traits,
        NetworkPlan network,
        HealthMonitor monitor,
        PoolGuards guards,
        Duration tick) {
    static final int HOSTS_MAX = 8;
    static final int VOTERS_MAX = 5;
    static final int NODES_MAX = 100;
    static final int SLOTS = 256;
    static final Duration ELECTION_MAX = Duration.ofMillis(600);

    static WorldSettings of(long seed, int nodes, Trait... traits) {
        return of(seed, nodes, List.of(traits));
    }

    static WorldSettings of(long seed, int nodes, Collection<Trait> given) {
        Set<Trait> traits = Collections.unmodifiableSortedSet(new TreeSet<>(given));
        for (Trait trait : traits) {
            if (!traits.containsAll(trait.needs()) || !Collections.disjoint(traits, trait.excludes())) {
                throw new IllegalArgumentException(
                        "the trait %s needs %s and excludes %s".formatted(trait, trait.needs(), trait.excludes()));
            }
        }
        var dice = new SeededRandom(seed);
        return new WorldSettings(
                seed,
                nodes,
                Math.min(nodes, VOTERS_MAX),
                traits,
                NetworkPlan.of(traits),
                drawMonitor(traits, dice.fork("monitor")),
                drawGuards(traits, dice.fork("guards")),
                traits.contains(Trait.FAST_STEPS) ? dice.fork("tick").millis(20, 60) : Duration.ofMillis(90));
    }

    /** Returns the fixed world of {@link LoadMeasurement}: eight members in two segments, probed every second. */
    static WorldSettings measured(int nodes, int voters) {
        WorldSettings usual = of(1, nodes, Trait.DEDICATED, Trait.NAT, Trait.MANY_MEMBERS);
        return new WorldSettings(
                1, nodes, voters, usual.traits, usual.network, usual.monitor, usual.guards, Duration.ofMillis(40));
    }

    /** Returns the same world on another network, for a scripted test. */
    WorldSettings on(NetworkPlan other) {
        return new WorldSettings(seed, nodes, voters, traits, other, monitor, guards, tick);
    }

    WorldSettings withTick(Duration other) {
        return new WorldSettings(seed, nodes, voters, traits, network, monitor, guards, other);
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Returns the number of nodes with a switch, from n1 on. */
    int forwarders() {
        return network.witness() ? nodes - 1 : nodes;
    }

    /** Returns the pool's initial number of members. */
    int members() {
        return has(Trait.MANY_MEMBERS) ? HOSTS_MAX : 3;
    }

    EmptyPolicy whenEmpty() {
        if (has(Trait.FAIL_OPEN)) {
            return new EmptyPolicy.FailOpen();
        }
        if (has(Trait.WITHDRAW)) {
            return new EmptyPolicy.Withdraw();
        }
        return has(Trait.REJECT) ? new EmptyPolicy.Reject() : new EmptyPolicy.Drop();
    }

    /** Returns the longest time until a write to the Raft log is durable. */
    Duration syncMax() {
        return has(Trait.SLOW_DISKS) ? new SeededRandom(seed).fork("disks").millis(5, 40) : Duration.ZERO;
    }

    /** Returns the longest time until a node sees a failed member down. */
    Duration checkTime() {
        return monitor.interval().multipliedBy(monitor.fall()).plus(monitor.timeout());
    }

    static HealthMonitor monitor(Duration interval, Duration timeout, int rise, int fall) {
        return monitor(http(ExpectedHttpResponse.SUCCESS), interval, timeout, rise, fall);
    }

    private static HealthMonitor monitor(MonitorCheck check, Duration interval, Duration timeout, int rise, int fall) {
        return new HealthMonitor(
                check, OptionalInt.empty(), interval, timeout, rise, fall, HealthMonitor.fastIntervalDefault(interval));
    }

    private static HealthMonitor drawMonitor(Set<Trait> traits, SeededRandom dice) {
        MonitorCheck check = drawCheck(traits, dice.fork("check"));
        if (!traits.contains(Trait.CHECK_TIMING)) {
            return monitor(
                    check,
                    Duration.ofSeconds(traits.contains(Trait.RARE_CHECKS) ? 10 : 1),
                    Duration.ofMillis(500),
                    2,
                    3);
        }
        var interval = Duration.ofMillis(dice.pick(List.of(200, 300, 500, 1000)));
        return monitor(
                check, interval, interval.dividedBy(dice.pick(List.of(1, 2, 2))), 1 + dice.below(3), 1 + dice.below(3));
    }

    private static MonitorCheck drawCheck(Set<Trait> traits, SeededRandom dice) {
        if (traits.contains(Trait.NO_PROBES)) {
            return new MonitorCheck.None();
        }
        if (traits.contains(Trait.OTHER_CHECK)) {
            return dice.pick(List.of(
                    new MonitorCheck.Icmp(),
                    new MonitorCheck.Dns(new DnsQuestion(".", "NS"), ""),
                    new MonitorCheck.Dialogue(
                            List.of(ProbeStep.parse("expect 220")),
                            Optional.of(new ProbeTls(new ProbeTls.Trust.SystemCas(), "", "probe")))));
        }
        return http(
                traits.contains(Trait.REPORTED_WEIGHTS)
                        ? new ExpectedHttpResponse(StatusCodes.SUCCESS, "", "X-Weight")
                        : ExpectedHttpResponse.SUCCESS);
    }

    private static MonitorCheck http(ExpectedHttpResponse expected) {
        return new MonitorCheck.Http(
                new HttpProbeRequest(HttpMethod.GET, "/health", HttpHeaders.NONE), expected, Optional.empty());
    }

    /** The half-life is short, so that a member that has stopped flapping is back before the run ends. */
    private static PoolGuards drawGuards(Set<Trait> traits, SeededRandom dice) {
        if (traits.contains(Trait.DEFAULT_GUARDS)) {
            return PoolGuards.DEFAULT;
        }
        boolean drawn = traits.contains(Trait.GUARDS);
        int flapping = drawn ? (int) dice.between(1_200, 4_000) : 0;
        return new PoolGuards(
                drawn && dice.percent(30) ? 100 : 50,
                drawn ? 60 : 100,
                traits.contains(Trait.PANIC) ? 40 : 0,
                new PoolGuards.Flapping(flapping, flapping * 3 / 8, Duration.ofMillis(dice.between(1_000, 3_000))),
                Duration.ofMillis(200),
                Duration.ofSeconds(3));
    }

    /** Returns the first line of a {@link RunPlan}. */
    @Override
    public String toString() {
        return "seed %d nodes %d".formatted(seed, nodes)
                + traits.stream().map(trait -> " " + trait).collect(Collectors.joining());
    }
}
