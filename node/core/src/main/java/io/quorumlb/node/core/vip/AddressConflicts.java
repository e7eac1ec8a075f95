package io.quorumlb.node.core.vip;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.network.ArpBudget;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.network.NodeMacs;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.report.state.VipConflict;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.vip.state.VipOwnerState;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Detects hosts outside the cluster that answer for this node's VIPs, gateway addresses or source addresses. The node
 * resolves each as a neighbour would, and reports every response from a MAC address that is no node's. Ownership never
 * changes because of one.
 */
public final class AddressConflicts {
    private static final Duration ROUND = Duration.ofSeconds(5);

    /** Limits the requests to about 1.4 per second. With more than six addresses a round takes longer. */
    private static final Duration BATCH_PERIOD = Duration.ofMillis(1400);

    private static final int BATCH = 2;

    /** A conflict ends once the other host has ignored this many requests. */
    private static final int SILENT_ROUNDS = 2;

    /** Bounds the report and the log, even under a flood of forged responses. */
    private static final int CONFLICTS_MAX = 64;

    private static final int CONFLICTS_PER_VIP_MAX = 8;

    private AddressConflicts() {}

    /**
     * Returns the addresses that the switch answers for, each with its interface. A VIP that BGP announces counts only
     * inside the uplink's network, because no host resolves it otherwise.
     */
    static SortedMap<IpAddress, String> watched(
            StepContext step, SwitchIntent verified, SortedMap<IpAddress, String> ownedVips) {
        SortedMap<IpAddress, String> watched = new TreeMap<>(ownedVips);
        verified.segments()
                .forEach((name, port) -> Optional.ofNullable(
                                step.settings().segments().get(name))
                        .ifPresent(link -> port.neighbourAddresses()
                                .forEach(address -> watched.put(address, link.interfaceName()))));
        String uplink = step.settings().uplink().interfaceName();
        Model model = step.log().cluster().model();
        step.network().view().filter(_ -> step.settings().bgp()).ifPresent(view -> {
            List<InterfacePrefix> networks = view.hostRoutes().networks(uplink);
            verified.listeners().stream()
                    .map(SwitchIntent.ServedListener::vip)
                    .filter(vip -> networks.stream().anyMatch(network -> network.contains(vip))
                            && model.needsRoute(vip)
                            && !model.disabledVips().contains(vip))
                    .forEach(vip -> watched.put(vip, uplink));
        });
        return watched;
    }

    public static void onUpdates(StepContext step, List<NeighbourUpdate> updates) {
        for (NeighbourUpdate update : updates) {
            if (update.origin() != NeighbourUpdate.Origin.KERNEL
                    && update.interfaceName()
                            .equals(step.gateways().vips().watched().get(update.address()))
                    && !mayBeNode(step, update)) {
                onForeignResponse(step, update);
            }
        }
    }

    /** Every forwarder answers for a VIP that BGP announces, so a response proves nothing while a forwarder's MAC address is unknown. */
    private static boolean mayBeNode(StepContext step, NeighbourUpdate update) {
        Model model = step.log().cluster().model();
        return NodeMacs.of(step.log().cluster(), step.gossip(), step.network().view())
                        .anyMatch(update.mac()::equals)
                || (model.segmentOf(update.address()).isEmpty()
                        && step.settings().forwarders().stream()
                                .filter(node -> !node.equals(step.settings().self()))
                                .anyMatch(node -> Optional.ofNullable(
                                                step.gossip().peers().get(node))
                                        .flatMap(PeerRecord::report)
                                        .flatMap(report -> report.gateways().uplinkMac())
                                        .isEmpty()));
    }

    private static void onForeignResponse(StepContext step, NeighbourUpdate update) {
        VipOwnerState state = step.gateways().vips();
        SortedMap<VipConflict, Long> conflicts = new TreeMap<>(state.conflictRounds());
        List<VipConflict> ofVip = conflicts.keySet().stream()
                .filter(conflict -> conflict.vip().equals(update.address()))
                .toList();
        Optional<VipConflict> known = ofVip.stream()
                .filter(conflict -> conflict.mac().equals(update.mac()))
                .findFirst();
        if (known.isPresent()
                ? Objects.equals(conflicts.remove(known.get()), state.round())
                : conflicts.size() >= CONFLICTS_MAX || ofVip.size() >= CONFLICTS_PER_VIP_MAX) {
            return;
        }
        // Looked up once per round, because the host may have become a member since.
        var conflict = new VipConflict(update.address(), update.mac(), member(step, update));
        conflicts.put(conflict, state.round());
        step.setOwnedVips(state.withConflicts(conflicts));
        if (!known.equals(Optional.of(conflict))) {
            String member = conflict.member().isEmpty() ? "none" : conflict.member();
            if (step.log().cluster().model().hasVip(conflict.vip())) {
                step.logEvent(
                        Severity.WARNING,
                        "vip-conflict",
                        "another host answers for a VIP vip=%s mac=%s member=%s",
                        conflict.vip(),
                        conflict.mac(),
                        member);
            } else {
                step.logEvent(
                        Severity.WARNING,
                        "address-conflict",
                        "another host answers for a gateway or source address address=%s mac=%s member=%s",
                        conflict.vip(),
                        conflict.mac(),
                        member);
            }
            step.markDirty();
        }
    }

    /** Returns the name of a member with the host's MAC address, preferring the VIP's own pools; empty if none. */
    private static String member(StepContext step, NeighbourUpdate update) {
        Model model = step.log().cluster().model();
        return Stream.concat(
                        model.listenersOn(update.address()).stream()
                                .flatMap(listener -> model.membersOf(listener.poolId()).stream()),
                        model.members().values().stream())
                .filter(member -> !member.retired()
                        && step.neighbours()
                                .mac(update.interfaceName(), member.key().address())
                                .equals(Optional.of(update.mac())))
                .findFirst()
                .flatMap(member -> model.pools().find(member.poolId()).map(pool -> pool.name() + "/" + member.name()))
                .orElse("");
    }

    public static void tick(StepContext step) {
        VipOwnerState state = step.gateways().vips();
        if (state.watched().isEmpty() || !step.now.reached(state.nextPoll())) {
            return;
        }
        Optional<IpAddress> polled = state.polled();
        List<NeighbourKey> left = polled.map(state.watched()::tailMap).orElse(state.watched()).entrySet().stream()
                .filter(vip -> !polled.equals(Optional.of(vip.getKey())))
                .limit(BATCH + 1L)
                .map(vip -> new NeighbourKey(vip.getValue(), vip.getKey()))
                .toList();
        int room = left.stream()
                .mapToInt(key -> ArpBudget.ROUTINE.room(step, key.address().family()))
                .reduce(BATCH, Math::min);
        if (room == 0) {
            return;
        }
        if (polled.isEmpty()) {
            state = startRound(step, state);
        }
        List<NeighbourKey> batch = left.subList(0, Math.min(room, left.size()));
        ArpBudget.send(
                step,
                batch.stream()
                        .flatMap(key -> NeighbourResolution.request(step, key).stream())
                        .toList());
        boolean finished = batch.size() == left.size();
        MonotonicTime next = step.now.plus(BATCH_PERIOD);
        step.setOwnedVips(state.with()
                .polled(
                        finished
                                ? Optional.empty()
                                : Optional.of(batch.getLast().address()))
                .nextPoll(finished && state.nextRound().reached(next) ? state.nextRound() : next)
                .build());
    }

    private static VipOwnerState startRound(StepContext step, VipOwnerState state) {
        SortedMap<VipConflict, Long> conflicts = new TreeMap<>();
        state.conflictRounds().forEach((conflict, round) -> {
            if (state.round() - round < SILENT_ROUNDS) {
                conflicts.put(conflict, round);
            } else if (!step.log().cluster().model().hasVip(conflict.vip())) {
                step.logEvent(
                        Severity.INFO,
                        "address-conflict-ended",
                        "the other host no longer answers for the gateway or source address address=%s mac=%s",
                        conflict.vip(),
                        conflict.mac());
            } else {
                step.logEvent(
                        Severity.INFO,
                        "vip-conflict-ended",
                        "the other host no longer answers for the VIP vip=%s mac=%s",
                        conflict.vip(),
                        conflict.mac());
            }
        });
        boolean ended = conflicts.size() < state.conflictRounds().size();
        step.markDirtyIf(ended);
        return state.withConflicts(conflicts)
                .with()
                .conflictEndedAt(ended ? Optional.of(step.now) : state.conflictEndedAt())
                .round(state.round() + 1)
                .nextRound(step.now.plus(ROUND))
                .build();
    }
}
