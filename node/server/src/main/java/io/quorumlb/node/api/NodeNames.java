package io.quorumlb.node.api;

import io.quorumlb.consensus.model.NodeId;
import java.util.Locale;
import java.util.SortedSet;
import java.util.stream.Collectors;

/** Finds the node that somebody means, however it is typed. */
final class NodeNames {
    private NodeNames() {}

    /**
     * Returns the node.
     *
     * @param field of the request that has the name
     * @param nodes that there are
     * @throws io.grpc.StatusRuntimeException with NOT_FOUND and the nodes that there are
     */
    static NodeId find(String field, String name, SortedSet<NodeId> nodes) {
        String meant = typed(name);
        return nodes.stream()
                .filter(node -> node.value().equals(meant))
                .findFirst()
                .orElseThrow(() -> Refusals.notFound(
                        field,
                        nodes.stream()
                                .map(NodeId::value)
                                .collect(Collectors.joining(
                                        ", ", "node '%s' does not exist: there are ".formatted(name), ""))));
    }

    /** Returns the id of a node that is to come; throws INVALID_ARGUMENT if it cannot be one. */
    static NodeId future(String field, String name) {
        return Commands.valid(field, () -> new NodeId(typed(name)));
    }

    /** Ids have no capitals and no spaces. */
    private static String typed(String name) {
        return name.strip().toLowerCase(Locale.ROOT);
    }
}
