package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.install.state.ReconcileInputs;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.ReadBack;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Computes the parts of a segment's intent that source NAT needs: prefixes and routers. */
final class SourceNatIntent {
    private SourceNatIntent() {}

    /**
     * Returns the segment's port with these parts. A router that is not resolved yet keeps the MAC address found in the
     * switch, so that a restarted controller changes no flow.
     */
    static SegmentPort fill(
            ReconcileInputs inputs, SwitchSnapshot snapshot, Segment segment, Attachment attachment, SegmentPort port) {
        SortedMap<IpFamily, InterfacePrefix> prefixes = new TreeMap<>();
        SortedMap<IpFamily, MacAddress> routers = new TreeMap<>();
        for (Segment.Network network : segment.networks()) {
            IpFamily family = network.prefix().family();
            prefixes.put(
                    family,
                    new InterfacePrefix(
                            network.prefix().network(), network.prefix().length()));
            network.router()
                    .flatMap(router -> inputs.neighbours()
                            .mac(attachment.interfaceName(), router)
                            .or(() -> Optional.ofNullable(ReadBack.replyRouterMacs(
                                            snapshot.sharedFlows(PipelineTable.CLIENT_HOP.id()),
                                            port.port().number())
                                    .get(family))))
                    .ifPresent(mac -> routers.put(family, mac));
        }
        return port.withPrefixes(prefixes).withRouter(routers);
    }
}
