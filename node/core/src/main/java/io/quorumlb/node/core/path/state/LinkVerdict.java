package io.quorumlb.node.core.path.state;

import io.quorumlb.node.core.report.state.NodeFault;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Whether a link is worse than a peer's in one respect.
 *
 * @param rounds the number of rounds that have found it worse, since the last that has not
 * @param confirmed true once these rounds have outlasted the age of the peers' reports
 * @param reason a predicate for the node's name
 */
public record LinkVerdict(int rounds, boolean confirmed, String reason) {
    public static final LinkVerdict NONE = new LinkVerdict(0, false, "");

    /** The result of one round's comparison. */
    public enum Comparison {
        WORSE,
        NOT_WORSE,
        /** A verdict outlasts the peer that confirmed it. */
        UNKNOWN
    }

    /** Returns the verdict after a round; {@code required} rounds confirm it. */
    public LinkVerdict after(Comparison comparison, int required, Supplier<String> description) {
        return switch (comparison) {
            case WORSE -> new LinkVerdict(Math.min(rounds + 1, required), rounds + 1 >= required, description.get());
            case NOT_WORSE -> NONE;
            case UNKNOWN -> this;
        };
    }

    /** Returns the node's fault; empty if the link is not worse. */
    public Optional<NodeFault> fault(NodeFault.Kind kind) {
        return rounds > 0 ? Optional.of(new NodeFault(kind, confirmed, reason)) : Optional.empty();
    }
}
