package io.quorumlb.node.api.request;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.core.query.NodeHosts;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.proto.v1.NodeHost;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.stream.Collectors;

/** Resolves node names in requests, ignoring case and surrounding spaces. */
public final class NodeNames {
    private NodeNames() {}

    /** Returns the addresses for members that name a node. */
    public static List<NodeHost> hosts(NodeState state) {
        return NodeHosts.addresses(state).entrySet().stream()
                .map(host -> NodeHost.newBuilder()
                        .setNode(host.getKey().value())
                        .addAllAddresses(host.getValue().stream()
                                .map(IpAddress::toString)
                                .toList())
                        .build())
                .toList();
    }

    /**
     * Returns the named node.
     *
     * @param field the request field that holds the name
     * @param nodes the known nodes
     * @throws io.grpc.StatusRuntimeException with NOT_FOUND, listing the known nodes
     */
    public static NodeId find(String field, String name, SortedSet<NodeId> nodes) {
        String normalized = normalize(name);
        return nodes.stream()
                .filter(node -> node.value().equals(normalized))
                .findFirst()
                .orElseThrow(() -> ApiErrors.notFound(
                        field,
                        nodes.stream()
                                .map(NodeId::value)
                                .collect(Collectors.joining(
                                        ", ", "node '%s' does not exist: there are ".formatted(name), ""))));
    }

    /** Returns the ID for a new node; throws INVALID_ARGUMENT if the name is not a valid ID. */
    public static NodeId parseNew(String field, String name) {
        return Commands.validated(field, () -> new NodeId(normalize(name)));
    }

    /** Node IDs contain no upper-case letters or spaces. */
    private static String normalize(String name) {
        return name.strip().toLowerCase(Locale.ROOT);
    }
}
