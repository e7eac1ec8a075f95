package io.quorumlb.simulation;

import java.util.List;
import java.util.stream.Stream;

/**
 * A fault that is never healed, or a planned operation, with its target.
 *
 * @param roles the nodes that the scope names
 */
record LastingFault(FaultKind kind, Scope scope, List<NodeRole> roles) {
    /** The nodes or links that a fault hits, with their notation. */
    enum Scope {
        NONE(""),
        ALL(":all"),
        NODE(":%s"),
        FROM(":from-%s"),
        TO(":to-%s"),
        LINK(":%s-%s"),
        ONE_WAY(":%s-to-%s");

        private final String format;

        Scope(String format) {
            this.format = format;
        }
    }

    LastingFault {
        roles = scope == Scope.LINK ? roles.stream().sorted().toList() : List.copyOf(roles);
    }

    /** Returns every fault with every target that it can have in a layout. */
    static List<LastingFault> all(ClusterLayout layout) {
        return Stream.of(FaultKind.values())
                .filter(kind -> kind.existsIn(layout))
                .flatMap(kind -> scopes(kind)
                        .flatMap(scope -> targets(scope, candidates(kind, layout))
                                .map(roles -> new LastingFault(kind, scope, roles))))
                .distinct()
                .toList();
    }

    private static Stream<Scope> scopes(FaultKind kind) {
        return switch (kind.targets) {
            case NONE -> Stream.of(Scope.NONE);
            case NODE, FORWARDER -> Stream.of(Scope.NODE);
            case NODE_OR_ALL, FORWARDER_OR_ALL -> Stream.of(Scope.NODE, Scope.ALL);
            case LINKS ->
                kind == FaultKind.PARTITION
                        ? Stream.of(Scope.NODE, Scope.LINK)
                        : Stream.of(Scope.values()).filter(scope -> scope != Scope.NONE);
        };
    }

    private static List<NodeRole> candidates(FaultKind kind, ClusterLayout layout) {
        boolean needsSwitch =
                kind.targets == FaultKind.Targets.FORWARDER || kind.targets == FaultKind.Targets.FORWARDER_OR_ALL;
        return layout.roles().stream()
                .filter(role -> !needsSwitch || role != NodeRole.WITNESS)
                .toList();
    }

    private static Stream<List<NodeRole>> targets(Scope scope, List<NodeRole> roles) {
        return switch (scope) {
            case NONE -> Stream.of(List.of());
            case ALL -> Stream.of(roles);
            case NODE, FROM, TO -> roles.stream().map(List::of);
            case LINK, ONE_WAY ->
                roles.stream()
                        .flatMap(from -> roles.stream().filter(to -> to != from).map(to -> List.of(from, to)));
        };
    }

    /** Returns true if the scope includes the messages from one node to another. */
    boolean covers(NodeRole from, NodeRole to) {
        return from != to
                && switch (scope) {
                    case NONE, ALL, NODE -> roles.contains(from) || roles.contains(to);
                    case FROM -> roles.contains(from);
                    case TO -> roles.contains(to);
                    case LINK -> roles.contains(from) && roles.contains(to);
                    case ONE_WAY -> roles.equals(List.of(from, to));
                };
    }

    /** Returns the same fault with the two followers exchanged. */
    LastingFault mirrored() {
        return new LastingFault(
                kind,
                scope,
                roles.stream()
                        .map(role -> switch (role) {
                            case FOLLOWER -> NodeRole.OTHER;
                            case OTHER -> NodeRole.FOLLOWER;
                            default -> role;
                        })
                        .toList());
    }

    @Override
    public String toString() {
        return kind + scope.format.formatted(roles.toArray());
    }
}
