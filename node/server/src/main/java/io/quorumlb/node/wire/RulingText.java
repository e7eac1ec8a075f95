package io.quorumlb.node.wire;

import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.wire.WireEnum;
import io.quorumlb.proto.v1.Ruling;

/** Says what decides about a member: for programs and for people. */
public final class RulingText {
    /** The words of the API. */
    public static final WireEnum<io.quorumlb.consensus.plan.Ruling, Ruling> WORDS =
            WireEnum.of(io.quorumlb.consensus.plan.Ruling.class, Ruling.class, "what decides about a member");

    private RulingText() {}

    /**
     * Returns a sentence for a member whose table still differs from its ruling because the disruption guard holds the
     * pool's configuration back.
     */
    public static String held(io.quorumlb.consensus.plan.Ruling ruling, Pool pool) {
        return "%s, but the disruption guard holds the change back: 'lbctl pool plan %s' shows it"
                .formatted(of(ruling, pool).split(": ", 2)[0], pool.name());
    }

    /** Returns a sentence: the cause, a colon, and the effect. */
    public static String of(io.quorumlb.consensus.plan.Ruling ruling, Pool pool) {
        return switch (ruling) {
            case GONE -> "it was deleted";
            case DRAINED ->
                pool.follow()
                        .map(followed ->
                                "an operator has drained it in pool '%s', which this one follows: it takes no traffic until it is enabled there"
                                        .formatted(followed.name()))
                        .orElse("an operator has drained it: it takes no traffic until it is enabled");
            case WEIGHT_ZERO -> "its weight is 0: it takes no traffic";
            case CEILING_ZERO -> "its ceiling is 0: it takes no traffic until the ceiling is raised";
            case MAJORITY_UP -> "a majority of all nodes sees it up: it takes traffic";
            case MAJORITY_DOWN -> "a majority of all nodes sees it down: it takes no traffic";
            case NO_MAJORITY -> "neither up nor down has a majority of all nodes: it stays as it was committed";
            case SETTLING -> "the leader is new and does not hear a majority yet: it stays as it was committed";
            case DISPUTED ->
                pool.monitorUntried()
                        ? "the changed health monitor fails it: it stays as it was committed until the others have been probed too"
                        : "a majority sees it down and another node sees it up: it stays as it was committed, for a moment";
            case MASS_FAILURE ->
                pool.monitorUntried()
                        ? "the changed health monitor fails more than %d %% of the pool: the mass-failure guard keeps it in until it passes, the monitor is changed again or the guard is overridden"
                                .formatted(pool.guards().massFailure())
                        : "more than %d %% of the pool would be down and not every fresh node agrees: it stays as it was committed"
                                .formatted(pool.guards().massFailure());
            case FLAPPING ->
                "it is up and has changed too often: it stays out until its penalty is below %d"
                        .formatted(pool.guards().flapping().reuse());
            case PANIC ->
                "less than %d %% of the pool is healthy: all enabled members take traffic, this one too"
                        .formatted(pool.guards().panic());
            case HELD_DOWN -> "an operator holds it down: it takes no traffic, whatever the nodes see";
            case HELD_UP -> "an operator holds it up: it takes traffic, whatever the nodes see";
        };
    }
}
