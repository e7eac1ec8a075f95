package io.quorumlb.node.wire;

import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.wire.WireEnum;
import io.quorumlb.proto.v1.Ruling;

/** Converts a member's eligibility reason to its API enum value and to a readable message. */
public final class EligibilityText {
    /** The wire mapping of eligibility reasons. */
    public static final WireEnum<io.quorumlb.consensus.plan.EligibilityReason, Ruling> WIRE =
            WireEnum.of(io.quorumlb.consensus.plan.EligibilityReason.class, Ruling.class, "an eligibility reason");

    private EligibilityText() {}

    /**
     * Returns the message for a member whose share does not match its eligibility yet, because the disruption guard
     * holds back the pool's configuration.
     */
    public static String held(io.quorumlb.consensus.plan.EligibilityReason reason, Pool pool) {
        return "%s, but the disruption guard holds the change back: 'lbctl pool plan %s' shows it"
                .formatted(of(reason, pool).split(": ", 2)[0], pool.name());
    }

    /** Returns a message of the form "cause: effect". */
    public static String of(io.quorumlb.consensus.plan.EligibilityReason reason, Pool pool) {
        return switch (reason) {
            case GONE -> "the member was deleted";
            case DRAINED ->
                pool.follow()
                        .map(source ->
                                "drained by an operator in source pool '%s': takes no traffic until it is enabled there"
                                        .formatted(source.name()))
                        .orElse("drained by an operator: takes no traffic until it is enabled");
            case DNS_REMOVED -> "no longer in DNS: takes no traffic, and is deleted at its deadline unless it returns";
            case DNS_STANDBY -> "on standby: takes no traffic while members with a lower SRV priority value serve";
            case WEIGHT_ZERO -> "weight is 0: takes no traffic";
            case CEILING_ZERO -> "ceiling is 0: takes no traffic until the ceiling is raised";
            case REPORTS_ZERO ->
                "reports weight 0 to its health check: takes no new connections, and keeps its established ones";
            case MAJORITY_UP -> "a majority of all nodes sees it up: takes traffic";
            case MAJORITY_DOWN -> "a majority of all nodes sees it down: takes no traffic";
            case NO_MAJORITY -> "no majority for up or down: keeps its committed state";
            case SETTLING -> "the new leader has no observations from a majority yet: keeps its committed state";
            case DISPUTED ->
                pool.monitorUntried()
                        ? "fails the changed health monitor: keeps its committed state until the other members have been probed"
                        : "a majority sees it down but another node sees it up: briefly keeps its committed state";
            case MASS_FAILURE ->
                pool.monitorUntried()
                        ? "more than %d %% of the pool fails the changed health monitor: the mass-failure guard keeps the member in until it passes, the monitor changes again or the guard is overridden"
                                .formatted(pool.guards().massFailure())
                        : "more than %d %% of the pool would be down and not every fresh node agrees: keeps its committed state"
                                .formatted(pool.guards().massFailure());
            case FLAPPING ->
                "up but flapping: stays out until its penalty is below %d"
                        .formatted(pool.guards().flapping().reuse());
            case PANIC ->
                "less than %d %% of the pool is healthy: all enabled members take traffic, including this one"
                        .formatted(pool.guards().panic());
            case HELD_DOWN -> "held down by an operator: takes no traffic, regardless of health checks";
            case HELD_UP -> "held up by an operator: takes traffic, regardless of health checks";
        };
    }
}
