package io.quorumlb.simulation;

import io.quorumlb.simulation.Minimum.ConnectionShare;
import io.quorumlb.simulation.Minimum.PerRun;
import java.util.List;
import java.util.stream.Stream;

/** The presets of {@link PlanGenerator}. Each fixes some traits or kinds of steps, and leaves the rest to the seed. */
enum Profile {
    ANY,
    /** Source NAT on shared links, as after the installation. */
    DEFAULTS,
    CONNECTIONS,
    /** Source NAT with distant clients and members. */
    DISTANT,
    /** Source NAT with members that refuse, ignore and limit SYNs. */
    RETRIES,
    PRIMARY,
    TUNNELS,
    ROUTED,
    POWER_LOSS,
    WEIGHTS,
    CHECKS,
    WITNESS,
    LARGE,
    NODE_MEMBERS,
    MEMBERSHIP,
    UPGRADE,
    API,
    LOAD,
    DNS,
    WEBHOOKS;

    /** The smallest size at which non-voters probe a sample. */
    private static final int LARGE_NODES = 11;

    RunPlan draw(long seed) {
        int size = new SeededRandom(seed).fork("nodes").below(200);
        int usual = size < 20 ? 5 : 3;
        return PlanGenerator.draw(seed, this, this == LARGE || (this == ANY && size == 0) ? LARGE_NODES : usual);
    }

    List<Trait> traits() {
        return switch (this) {
            case ANY, DEFAULTS, RETRIES, LARGE, MEMBERSHIP -> List.of();
            case CONNECTIONS -> List.of(Trait.UDP, Trait.SPARE_POOL, Trait.SHORT_TIMEOUTS, Trait.THEN_IDLE);
            case DISTANT -> List.of(Trait.DISTANT);
            case PRIMARY -> List.of(Trait.SINGLE_PRIMARY);
            case TUNNELS -> List.of(Trait.TUNNEL, Trait.SPARE_POOL, Trait.OVERFLOW);
            case ROUTED -> List.of(Trait.ROUTED);
            case POWER_LOSS -> List.of(Trait.SLOW_DISKS);
            case WEIGHTS -> List.of(Trait.REPORTED_WEIGHTS);
            case CHECKS -> List.of(Trait.NO_PROBES);
            case WITNESS -> List.of(Trait.WITNESS);
            case NODE_MEMBERS -> List.of(Trait.DIRECT, Trait.NODE_MEMBERS);
            case UPGRADE -> List.of(Trait.OLD_NODES);
            case API -> List.of(Trait.API_READS);
            case LOAD -> List.of(Trait.LEAST_CONNECTIONS);
            case DNS -> List.of(Trait.DNS_MEMBERS);
            case WEBHOOKS -> List.of(Trait.WEBHOOKS);
        };
    }

    /** Returns the traits that its worlds never have. */
    List<Trait> excludedTraits() {
        List<Trait> otherModes = List.of(Trait.DEDICATED, Trait.ROUTED, Trait.DIRECT, Trait.TUNNEL, Trait.MODE_CHANGES);
        return switch (this) {
            case DEFAULTS, DISTANT -> otherModes;
            case RETRIES ->
                Stream.concat(otherModes.stream(), Stream.of(Trait.SINGLE_PRIMARY, Trait.AFFINITY, Trait.OLD_NODES))
                        .toList();
            default -> List.of();
        };
    }

    List<String> steps() {
        return switch (this) {
            case CONNECTIONS -> List.of("drain", "weight", "switch-pool");
            case RETRIES -> List.of("server-stopped", "server-silent", "server-limited");
            case PRIMARY -> List.of("promote");
            case POWER_LOSS -> List.of("power-loss-during-write", "weight");
            case WEIGHTS -> List.of("reports-weight", "misreads-weights");
            case CHECKS -> List.of("server-silent");
            case MEMBERSHIP -> List.of("remove-node", "replace-node");
            case UPGRADE -> List.of("upgrade");
            case API -> List.of("api-burst", "service");
            case LOAD -> List.of("balance", "limit");
            case DNS -> List.of("dns-record", "dns-server");
            case ANY, DEFAULTS, DISTANT, TUNNELS, ROUTED, WITNESS, LARGE, NODE_MEMBERS, WEBHOOKS -> List.of();
        };
    }

    /** Returns the least that its runs must check. */
    List<Minimum> minimums() {
        Minimum own = switch (this) {
            case ANY, DEFAULTS, ROUTED, WITNESS, LARGE, NODE_MEMBERS, UPGRADE -> new PerRun(Measure.FAILOVERS, 0.3);
            case CONNECTIONS -> new PerRun(Measure.OUTLIVED_SLOT, 5);
            case DISTANT -> new PerRun(Measure.SLOW_HANDSHAKES, 10);
            case RETRIES -> new PerRun(Measure.RETRIED_HANDSHAKES, 1);
            case PRIMARY -> new PerRun(Measure.FORMER_PRIMARY, 1);
            case TUNNELS -> new PerRun(Measure.OVERFLOW_PACKETS, 20);
            case POWER_LOSS -> new PerRun(Measure.LOSSY_CRASHES, 0.25);
            case WEIGHTS -> new PerRun(Measure.REPORTED_WEIGHTS, 0.5);
            case CHECKS -> new PerRun(Measure.VERDICTS, 0.2);
            case MEMBERSHIP -> new PerRun(Measure.REMOVALS, 0.3);
            case API -> new PerRun(Measure.API_WRITES, 5);
            case LOAD -> new PerRun(Measure.LOAD_ADJUSTMENTS, 1);
            case DNS -> new PerRun(Measure.DNS_CHANGES, 1);
            case WEBHOOKS -> new PerRun(Measure.WEBHOOK_EVENTS, 3);
        };
        return List.of(
                // Every promotion must end all connections, which FORMER_PRIMARY counts.
                new ConnectionShare(this == PRIMARY ? 40 : 50),
                new PerRun(Measure.CONNECTIONS, 30),
                new PerRun(Measure.DEADLINES, 20),
                new PerRun(Measure.GENERATIONS, 1),
                own);
    }

    /** Returns the value of {@code --profile}. */
    @Override
    public String toString() {
        return Names.of(this);
    }
}
