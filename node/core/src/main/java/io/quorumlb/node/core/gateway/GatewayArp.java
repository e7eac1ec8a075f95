package io.quorumlb.node.core.gateway;

import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.gateway.state.GatewayArpState;
import io.quorumlb.node.core.gateway.state.NodeStability;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.network.MulticastGroups;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.pipeline.SwitchIntent;
import io.quorumlb.ovs.pipeline.SwitchIntent.SegmentPort;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Sends gratuitous ARP and unsolicited neighbour advertisements for the gateways that this node owns. It does so only
 * once its switch is verified to respond for them, and only while its Raft log is current.
 *
 * <p>Advertisements repeat for some seconds, because frames get lost and hosts may ignore a second change within one
 * second. They restart when the preferred owner recovers, because its switch responded to requests while it was paused.
 */
public final class GatewayArp {
    private static final List<Duration> SEND_OFFSETS = List.of(
            Duration.ZERO,
            Duration.ofMillis(100),
            Duration.ofMillis(300),
            Duration.ofSeconds(1),
            Duration.ofSeconds(3),
            Duration.ofSeconds(10));

    private GatewayArp() {}

    public static void tick(StepContext step) {
        if (!step.log.caughtUp() || step.datapath.snapshot().isEmpty()) {
            // The gateways in the switch are unknown, or may have moved to another node.
            step.gateways = step.gateways.withoutAdvertisements();
            return;
        }
        step.datapath.verified().ifPresent(verified -> {
            var inputs = DecisionInputs.of(step.settings, step.log.cluster(), verified, step.gateways.stability());
            if (!inputs.isSameAs(step.gateways.advertisedInputs())) {
                advertise(step, verified);
                if (step.gateways.advertisements().values().stream()
                        .allMatch(progress -> progress.sent() == SEND_OFFSETS.size())) {
                    step.gateways = step.gateways.withAdvertisedInputs(inputs);
                }
            }
        });
    }

    private static void advertise(StepContext step, SwitchIntent verified) {
        SortedMap<GatewayId, GatewayArpState> next = new TreeMap<>();
        for (GatewayId gateway : step.log.cluster().gateways()) {
            Optional<SegmentPort> port = step.log
                    .cluster()
                    .model()
                    .segments()
                    .find(gateway.segmentId())
                    .flatMap(segment -> Optional.ofNullable(verified.segments().get(segment.name())));
            boolean own = step.log.cluster().ownerOf(gateway).equals(step.settings.self());
            if (port.isEmpty() || !own) {
                continue;
            }
            SortedSet<IpAddress> answered = new TreeSet<>(step.log.cluster().addressesOf(gateway));
            answered.retainAll(port.get().gateways());
            if (!answered.isEmpty()) {
                next.put(gateway, sendIfDue(step, currentAdvertisement(step, gateway), port.get(), answered));
            }
        }
        if (!next.equals(step.gateways.advertisements())) {
            step.gateways = step.gateways.withAdvertisements(next);
        }
    }

    /**
     * Returns the advertisement in progress, or a new one if there is none or the preferred owner recovered after it
     * began.
     */
    private static GatewayArpState currentAdvertisement(StepContext step, GatewayId gateway) {
        GatewayArpState first = new GatewayArpState(step.now, 0);
        GatewayArpState present = step.gateways.advertisements().getOrDefault(gateway, first);
        boolean preferredOwnerIsBack = !gateway.home().equals(step.settings.self())
                && step.gateways
                        .stability()
                        .getOrDefault(gateway.home(), NodeStability.NONE)
                        .steadySince()
                        .filter(since -> !present.since().reached(since))
                        .isPresent();
        return preferredOwnerIsBack ? first : present;
    }

    private static GatewayArpState sendIfDue(
            StepContext step, GatewayArpState advertisement, SegmentPort port, SortedSet<IpAddress> addresses) {
        int sent = advertisement.sent();
        if (sent == SEND_OFFSETS.size()
                || !step.now.reached(advertisement.since().plus(SEND_OFFSETS.get(sent)))) {
            return advertisement;
        }
        List<AddressFrame> frames = addresses.stream()
                .flatMap(address -> AddressFrame.announcements(port.port().mac(), address).stream())
                .toList();
        step.emit(new NodeEffect.SendFrames(port.port().number(), frames));
        MulticastGroups.reconcile(step);
        return new GatewayArpState(advertisement.since(), sent + 1);
    }
}
