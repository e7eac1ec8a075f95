package io.quorumlb.node.core.network;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.LinkFault;
import io.quorumlb.node.core.network.state.Neighbour;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.state.NodeState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the networks that this node cannot use. */
public final class LinkFaults {
    private LinkFaults() {}

    /** Returns the confirmed faults: those of segments, then those of the uplink. */
    public static List<LinkFault> of(NodeState state) {
        List<LinkFault> faults = new ArrayList<>();
        Model model = state.cluster().model();
        for (Segment segment : model.segments().values()) {
            Attachment link = state.settings().segments().get(segment.name());
            if (link != null) {
                checkCarrier(state, link)
                        .or(() -> SharedLinkCheck.disconnected(state.network().view(), link))
                        .filter(_ -> model.ownedVips().containsValue(segment))
                        .ifPresent(reason -> faults.add(new LinkFault.OfSegment(segment.name(), reason)));
            }
        }
        String uplink = state.settings().uplink().interfaceName();
        state.settings().nextHops().forEach((family, address) -> {
            Neighbour router = state.neighbours().byKey().get(new NeighbourKey(uplink, address));
            if (router != null && router.fellSilent()) {
                faults.add(new LinkFault.OfUplink(family, "no router responds on " + uplink));
            }
        });
        return faults;
    }

    private static Optional<String> checkCarrier(NodeState state, Attachment link) {
        return state.datapath().setup().isLinkDown(link.port())
                ? Optional.of("the link of port %s is down".formatted(link.port()))
                : Optional.empty();
    }
}
