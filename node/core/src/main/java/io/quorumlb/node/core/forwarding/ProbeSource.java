package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.intent.Port;
import java.util.Comparator;
import java.util.Optional;

/** This node's local address for the probes into one network of a segment, or the reason why it has none. */
public sealed interface ProbeSource {
    /** Probes can be sent from the address. */
    record Found(IpAddress address) implements ProbeSource {}

    /** The node is not set up for the network, which only an operator can change. */
    record Unattached(String reason) implements ProbeSource {}

    /** The switch or an interface is not ready. */
    record Unavailable(String reason) implements ProbeSource {}

    /**
     * Returns the source of a member's probes. There is none while the switch does not forward this node's local traffic
     * on the segment: after a full restart every node would otherwise report every member down.
     */
    static ProbeSource of(StepContext step, Member member) {
        Segment segment = step.log().cluster().model().segments().get(member.segmentId());
        if (segment == null) {
            return new Unavailable("the member's segment was deleted");
        }
        if (step.settings().isWitness()) {
            // The unspecified address: the host's routes choose the source.
            return new Found(IpAddress.ofBytes(new byte[member.key().address().bytes().length]));
        }
        Attachment attachment = step.settings().segments().get(segment.name());
        if (attachment == null) {
            return new Unattached("node.yaml has no link to segment " + segment.name());
        }
        IpFamily family = member.key().address().family();
        Optional<IpPrefix> prefix = segment.network(family).map(Segment.Network::prefix);
        if (prefix.isEmpty()) {
            return new Unattached("segment %s has no %s network".formatted(segment.name(), family.label()));
        }
        Optional<SwitchSnapshot> snapshot = step.datapath().snapshot();
        if (snapshot.isEmpty()) {
            return new Unavailable(
                    "the switch is unavailable: " + step.datapath().dump().failure());
        }
        Optional<Port> port = SwitchIntents.port(step, snapshot.get(), attachment);
        if (port.isEmpty()) {
            return new Unavailable("port %s or interface %s of segment %s is missing or has no address"
                    .formatted(attachment.port(), attachment.interfaceName(), segment.name()));
        }
        ClusterNode self =
                step.log().cluster().nodes().members().get(step.settings().self());
        Optional<IpAddress> address = port.get().addresses().stream()
                .filter(own -> segment.routed()
                        ? own.family() == family && own.routable()
                        : prefix.get().contains(own))
                .min(Comparator.comparing(own ->
                        !(segment.routed() && self != null && self.address().equals(own))));
        if (address.isEmpty()) {
            return new Unattached("interface %s of segment %s has no %s"
                    .formatted(
                            attachment.interfaceName(),
                            segment.name(),
                            segment.routed() ? family.label() + " address" : "address in " + prefix.get()));
        }
        return isVerified(step.datapath(), segment, port.get()) || forwardsLocalTraffic(snapshot.get(), port.get())
                ? new Found(address.get())
                : new Unavailable("the switch does not have the flows of segment %s yet".formatted(segment.name()));
    }

    /** Returns true if the last dump matched an intent with this port, which saves building its flows for each probe. */
    private static boolean isVerified(SwitchState datapath, Segment segment, Port port) {
        return datapath.verified()
                        .map(intent -> intent.segments().get(segment.name()))
                        .filter(verified -> verified.port().equals(port))
                        .isPresent()
                && datapath.verified().equals(datapath.compared());
    }

    private static boolean forwardsLocalTraffic(SwitchSnapshot snapshot, Port port) {
        return Pipeline.localTraffic(port).stream().allMatch(flow -> {
            InstalledFlow installed = snapshot.own().get(flow.key());
            return installed != null && installed.flow().equals(flow);
        });
    }
}
