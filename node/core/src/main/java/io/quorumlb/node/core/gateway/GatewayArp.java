package io.quorumlb.node.core.gateway;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.gateway.state.ArpRefreshState;
import io.quorumlb.node.core.gateway.state.GatewayArpState;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.network.ArpBudget;
import io.quorumlb.node.core.network.MulticastGroups;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.ranking.state.NodeStability;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;

/**
 * Sends the {@link Advertisement}s for the gateway addresses and VIPs that this node owns.
 * It does so only once its switch is verified to respond for them, and only while its Raft log is current.
 *
 * <p>Advertisements repeat for some seconds, because frames get lost and hosts may ignore a second change within one
 * second. They restart when another host may have responded for the address: for a gateway when its preferred owner
 * recovers, for a VIP when any node recovers or a partition heals, and for both when a conflict or a
 * provisional takeover ends.
 *
 * <p>Afterwards a confirmed owner repeats each form once a minute, for hosts that missed it or have since learned
 * a wrong MAC address. The addresses take turns at equal intervals, and with many of them a cycle takes longer.
 */
public final class GatewayArp {
    private static final List<Advertisement> FORMS = List.of(Advertisement.values());

    /** Each cycle through the addresses sends one form. */
    private static final Duration REFRESH_CYCLE = Duration.ofMinutes(1).dividedBy(FORMS.size());

    private static final Duration REFRESH_SPACING_MIN = Duration.ofSeconds(2);

    /** Repeats have no timer of their own, and wait for the next tick. A longer delay postpones the cycle, to avoid a burst. */
    private static final Duration REFRESH_DELAY_MAX = Duration.ofSeconds(1);

    private final StepContext step;
    private final AdvertisementSchedule schedule;

    private GatewayArp(StepContext step) {
        this.step = step;
        this.schedule = new AdvertisementSchedule(step);
    }

    public static void tick(StepContext step) {
        if (!step.log().caughtUp() || step.datapath().snapshot().isEmpty()) {
            // The addresses in the switch are unknown, or may have moved to another node.
            step.clearAdvertisements();
            return;
        }
        step.datapath().verified().ifPresent(verified -> {
            boolean confirmed = !step.gateways().vips().answered().isEmpty()
                    && (isOwnershipConfirmed(step) || followsTakeover(step));
            var inputs = DecisionInputs.of(
                    step.settings(),
                    step.log().cluster(),
                    verified,
                    step.gateways().stability(),
                    step.gateways().vips().conflictEndedAt(),
                    takeoverEndedAt(step),
                    confirmed,
                    step.log().isLeaderless());
            if (!inputs.isSameAs(step.gateways().advertisedInputs())
                    || step.gateways()
                            .nextAdvertisement()
                            .filter(step.now::reached)
                            .isPresent()) {
                new GatewayArp(step).advertise(verified, confirmed, inputs);
            }
            if (isRefreshDue(step) && isOwnershipConfirmed(step) && !isBehindAPeer(step)) {
                refresh(step, verified);
            }
        });
    }

    /**
     * Returns true if a majority knows no later ownership than this node. An owner that was cut off must not attract
     * clients between the end of the partition and the arrival of the entries that it has missed.
     */
    private static boolean isOwnershipConfirmed(StepContext step) {
        long known = step.log().cluster().ownership().lastRevision();
        return !step.log().isLeaderless()
                && NodeRanking.of(step).hearsMajority()
                && step.gossip().peers().values().stream()
                        .flatMap(held -> held.report().stream())
                        .allMatch(report -> report.gateways().vips().verifiedRevision() <= known);
    }

    /** Returns true while the advertisements after a peer's provisional takeover are due. They need no leader. */
    private static boolean followsTakeover(StepContext step) {
        return takeoverEndedAt(step)
                .filter(at ->
                        !step.now.reached(at.plus(AdvertisementSchedule.LENGTH).plus(REFRESH_DELAY_MAX)))
                .isPresent();
    }

    private static Optional<MonotonicTime> takeoverEndedAt(StepContext step) {
        return step.takeover().peerReleasedAt().filter(_ -> !isBehindAPeer(step));
    }

    /** Gateway addresses have no ownership revision, so any missing entry may have moved one. */
    private static boolean isBehindAPeer(StepContext step) {
        return step.gossip().peers().values().stream()
                .flatMap(held -> held.report().stream())
                .anyMatch(report -> report.appliedIndex() > step.log().appliedIndex());
    }

    private static boolean isRefreshDue(StepContext step) {
        return !step.gateways().advertisements().isEmpty()
                && step.now.reached(step.gateways().refresh().lastDue().plus(refreshSpacing(step)));
    }

    private static Duration refreshSpacing(StepContext step) {
        Duration even = Duration.ofNanos(
                REFRESH_CYCLE.toNanos() / step.gateways().advertisements().size());
        return even.compareTo(REFRESH_SPACING_MIN) > 0 ? even : REFRESH_SPACING_MIN;
    }

    /** Repeats the advertisement whose turn has come, without visiting the others. */
    private static void refresh(StepContext step, SwitchIntent verified) {
        SortedMap<IpAddress, GatewayArpState> owned = step.gateways().advertisements();
        ArpRefreshState before = step.gateways().refresh();
        Optional<IpAddress> following = before.last().flatMap(last -> addressAfter(last, owned));
        IpAddress address = following.orElseGet(owned::firstKey);
        if (ArpBudget.ROUTINE.room(step, address.family()) == 0) {
            return;
        }
        long cycles = before.cycles() + (before.last().isPresent() && following.isEmpty() ? 1 : 0);
        step.log()
                .cluster()
                .model()
                .segmentOf(address)
                .map(segment -> verified.segments().get(segment.name()))
                .map(SegmentPort::port)
                .ifPresent(port -> {
                    List<AddressFrame> frames =
                            FORMS.get(Math.floorMod(cycles, FORMS.size())).frames(step, port, address);
                    ArpBudget.spend(step, frames);
                    step.emit(new NodeEffect.SendFrames(port.number(), frames));
                });
        MonotonicTime due = before.lastDue().plus(refreshSpacing(step));
        boolean late = step.now.since(due).compareTo(REFRESH_DELAY_MAX) > 0;
        step.setArpRefresh(new ArpRefreshState(late ? step.now : due, Optional.of(address), cycles));
    }

    private static Optional<IpAddress> addressAfter(IpAddress last, SortedMap<IpAddress, GatewayArpState> owned) {
        for (IpAddress address : owned.tailMap(last).keySet()) {
            if (!address.equals(last)) {
                return Optional.of(address);
            }
        }
        return Optional.empty();
    }

    private void advertise(SwitchIntent verified, boolean confirmed, DecisionInputs inputs) {
        verified.segments().values().forEach(port -> advertiseVips(port, confirmed));
        advertiseGateways(verified);
        if (schedule.send()) {
            MulticastGroups.reconcile(step);
        }
        step.setAdvertisements(schedule.sequences(), inputs, schedule.nextDue());
    }

    private void advertiseGateways(SwitchIntent verified) {
        ClusterState cluster = step.log().cluster();
        // Without a leader, this node may be cut off, and would take the members' replies from its successor.
        boolean confirmed = !step.log().isLeaderless() || followsTakeover(step);
        for (GatewayId gateway : cluster.gateways()) {
            Optional<SegmentPort> port = cluster.model()
                    .segments()
                    .find(gateway.segmentId())
                    .map(segment -> verified.segments().get(segment.name()));
            if (port.isEmpty()
                    || !cluster.ownerOf(gateway).equals(step.settings().self())) {
                continue;
            }
            // The preferred owner's switch responded to requests while its host was paused.
            List<MonotonicTime> restarts = new ArrayList<>();
            if (!gateway.home().equals(step.settings().self())) {
                step.gateways()
                        .stability()
                        .getOrDefault(gateway.home(), NodeStability.NONE)
                        .steadySince()
                        .ifPresent(restarts::add);
            }
            step.gateways().vips().conflictEndedAt().ifPresent(restarts::add);
            takeoverEndedAt(step).ifPresent(restarts::add);
            Port own = port.get().port();
            cluster.addressesOf(gateway).stream()
                    .filter(port.get().neighbourAddresses()::contains)
                    .forEach(address -> schedule.add(address, own, sequence(address, 0, own, restarts), confirmed));
        }
    }

    private void advertiseVips(SegmentPort port, boolean confirmed) {
        List<MonotonicTime> restarts = confirmed ? vipRestarts() : List.of();
        port.vips().forEach((vip, installed) -> {
            if (!port.answers(vip) || !step.log().cluster().ownership().isCurrent(vip, installed.revision())) {
                return;
            }
            schedule.add(vip, port.port(), sequence(vip, installed.revision(), port.port(), restarts), confirmed);
        });
    }

    /** Returns the times after which clients may have learned another host's MAC address for a VIP. */
    private List<MonotonicTime> vipRestarts() {
        List<MonotonicTime> restarts = new ArrayList<>();
        step.gateways().stability().forEach((node, stability) -> {
            if (!node.equals(step.settings().self())) {
                stability.steadySince().ifPresent(restarts::add);
                stability.inContactSince().ifPresent(restarts::add);
            }
        });
        step.gateways().vips().conflictEndedAt().ifPresent(restarts::add);
        takeoverEndedAt(step).ifPresent(restarts::add);
        return restarts;
    }

    /** Returns the sequence in progress, or a new one if there is none or it began before one of the restart times. */
    private GatewayArpState sequence(IpAddress address, long revision, Port port, List<MonotonicTime> restarts) {
        Optional<GatewayArpState> known = Optional.ofNullable(
                        step.gateways().advertisements().get(address))
                .filter(present ->
                        present.revision() == revision && present.mac().equals(port.mac()));
        return known.filter(present -> restarts.stream().allMatch(present.since()::reached))
                .orElseGet(() ->
                        new GatewayArpState(step.now, 0, revision, port.mac(), known.isEmpty(), OptionalInt.empty()));
    }
}
