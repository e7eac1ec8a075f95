package io.quorumlb.node.api.write;

import io.quorumlb.ovs.packet.NeighbourRequest;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import java.util.List;
import java.util.Optional;

/** Sends ARP requests and neighbour solicitations on one of this node's interfaces, and waits for the responses. */
@FunctionalInterface
public interface LinkProbe {
    /** The probe of a node without a network. */
    LinkProbe NONE = _ -> Optional.empty();

    /**
     * Returns the responses; empty if the requests could not be sent.
     *
     * @param requests at least one, all for the same interface
     */
    Optional<List<NeighbourUpdate>> send(List<NeighbourRequest> requests);
}
