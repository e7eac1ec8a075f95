package io.quorumlb.consensus.model;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.net.ClientRateTag;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Traffic;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A VIP and its ports, on which clients connect.
 *
 * @param id 1..65535, assigned by the state machine
 * @param name unique among listeners
 * @param vip the address that the nodes announce
 * @param traffic the protocol and ports that the listener accepts
 * @param poolId the pool that serves the listener
 * @param hash the packet fields that determine the slot
 * @param affinity the mechanism that keeps a flow on its member
 * @param whenEmpty the policy for packets while the pool is empty
 * @param loadBalancer the name of the load balancer that owns the VIP; empty for a standalone listener
 * @param connectionRate the limit on new connections per second at each node, 1..{@value #CONNECTION_RATE_MAX}; 0 for
 *     no limit
 * @param clientConnectionRate that limit for each client, 1..{@value ClientRateTag#RATE_MAX}; 0 for no limit
 * @param allowList the name of the prefix list that clients must be in; empty to allow all
 * @param denyList the name of the prefix list whose clients are dropped
 * @param fragments whether fragmented packets are forwarded
 * @param preferredNodes the nodes that should own the VIP, best first; empty to leave that to its other listeners
 * @param meta labels and the revision of the last change
 */
@RecordBuilder
public record Listener(
        int id,
        String name,
        IpAddress vip,
        Traffic traffic,
        int poolId,
        HashFields hash,
        Affinity affinity,
        EmptyPolicy whenEmpty,
        Optional<String> loadBalancer,
        int connectionRate,
        int clientConnectionRate,
        Optional<String> allowList,
        Optional<String> denyList,
        boolean fragments,
        List<NodeId> preferredNodes,
        ObjectMeta meta)
        implements ConfigObject, ListenerBuilder.With {
    /** The maximum of {@link #connectionRate}. */
    public static final int CONNECTION_RATE_MAX = 1_000_000;

    /** The path of {@link #preferredNodes} in errors. */
    public static final String PREFERRED_NODES_FIELD = "listener.preferred_nodes";

    private static final String CLIENT_RATE_FIELD = "listener.max_new_connections_per_second_per_client";

    /** Validates the name, the preferred nodes and the connection rates. */
    public Listener {
        ObjectName.require("listener name", name);
        preferredNodes = List.copyOf(preferredNodes);
        Set<NodeId> seen = new TreeSet<>();
        for (NodeId node : preferredNodes) {
            if (!seen.add(node)) {
                throw new InvalidFieldException(
                        PREFERRED_NODES_FIELD,
                        "%s names node %s twice; list each node once, best first"
                                .formatted(PREFERRED_NODES_FIELD, node));
            }
        }
        if (connectionRate < 0 || connectionRate > CONNECTION_RATE_MAX) {
            throw new InvalidFieldException(
                    "listener.max_new_connections_per_second",
                    "listener.max_new_connections_per_second %s is outside 1..%d; 0 means unlimited"
                            .formatted(Integer.toUnsignedString(connectionRate), CONNECTION_RATE_MAX));
        }
        if (clientConnectionRate < 0 || clientConnectionRate > ClientRateTag.RATE_MAX) {
            throw new InvalidFieldException(
                    CLIENT_RATE_FIELD,
                    "%s %s is outside 1..%d; 0 means unlimited"
                            .formatted(
                                    CLIENT_RATE_FIELD,
                                    Integer.toUnsignedString(clientConnectionRate),
                                    ClientRateTag.RATE_MAX));
        }
        if (clientConnectionRate > 0 && fragments) {
            throw new InvalidFieldException(
                    CLIENT_RATE_FIELD,
                    "listener %s cannot have both fragments and a connection rate per client, which reassembled packets cannot pass; turn one of them off"
                            .formatted(name));
        }
    }

    /** Returns a copy with the given listener ID and pool ID. */
    public Listener withIds(int newId, int pool) {
        return with().id(newId).poolId(pool).build();
    }

    /** Returns the name of the fallback pool, which serves the listener while its own pool is empty. */
    public Optional<String> fallback() {
        return whenEmpty instanceof EmptyPolicy.FallbackPool(String pool) ? Optional.of(pool) : Optional.empty();
    }

    /** Returns the names of the allow list and the deny list, as far as they are set. */
    public Stream<String> prefixLists() {
        return Stream.concat(allowList.stream(), denyList.stream());
    }

    /** Returns true if the listener has an allow list or a deny list. */
    public boolean filtersSources() {
        return allowList.isPresent() || denyList.isPresent();
    }
}
