package io.quorumlb.node.core.vip;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.gateway.state.VipOwnerState;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.report.state.VipConflict;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.packet.NeighbourRequest;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Detects hosts outside the cluster that answer for this node's VIPs. The owner resolves each VIP as a client would,
 * and reports every response from a MAC address that is no node's. Ownership never changes because of one.
 */
public final class VipConflicts {
    private static final Duration ROUND = Duration.ofSeconds(5);

    /** Limits the requests to 200 per second. With more than 1,000 VIPs a round takes longer. */
    private static final Duration BATCH_PERIOD = Duration.ofMillis(100);

    private static final int BATCH = 20;

    /** A conflict ends once the other host has ignored this many requests. */
    private static final int SILENT_ROUNDS = 2;

    /** Bounds the report and the log, even under a flood of forged responses. */
    private static final int CONFLICTS_MAX = 64;

    private static final int CONFLICTS_PER_VIP_MAX = 8;

    private VipConflicts() {}

    public static void onUpdates(StepContext step, List<NeighbourUpdate> updates) {
        for (NeighbourUpdate update : updates) {
            if (update.origin() == NeighbourUpdate.Origin.NETWORK
                    && update.interfaceName()
                            .equals(step.gateways.vips().answered().get(update.address()))
                    && !isNode(step, update.mac())) {
                onForeignResponse(step, update);
            }
        }
    }

    private static boolean isNode(StepContext step, MacAddress mac) {
        return step.log.cluster().nodeLinks().values().stream()
                        .flatMap(links -> links.values().stream())
                        .anyMatch(link -> link.mac().equals(mac))
                || step.network.view().stream()
                        .flatMap(view -> view.interfaces().values().stream())
                        .anyMatch(own -> own.mac().equals(mac));
    }

    private static void onForeignResponse(StepContext step, NeighbourUpdate update) {
        VipOwnerState state = step.gateways.vips();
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
        step.gateways = step.gateways.withVips(state.withConflicts(conflicts));
        if (!known.equals(Optional.of(conflict))) {
            step.logEvent(
                    Severity.WARNING,
                    "vip-conflict",
                    "another host answers for a VIP vip=%s mac=%s member=%s",
                    conflict.vip(),
                    conflict.mac(),
                    conflict.member().isEmpty() ? "none" : conflict.member());
            step.dirty = true;
        }
    }

    /** Returns the name of a member with the host's MAC address, preferring the VIP's own pools; empty if none. */
    private static String member(StepContext step, NeighbourUpdate update) {
        Model model = step.log.cluster().model();
        return Stream.concat(
                        model.listenersOn(update.address()).stream()
                                .flatMap(listener -> model.membersOf(listener.poolId()).stream()),
                        model.members().values().stream())
                .filter(member -> !member.retired()
                        && step.neighbours
                                .mac(update.interfaceName(), member.key().address())
                                .equals(Optional.of(update.mac())))
                .findFirst()
                .flatMap(member -> model.pools().find(member.poolId()).map(pool -> pool.name() + "/" + member.name()))
                .orElse("");
    }

    public static void tick(StepContext step) {
        VipOwnerState state = step.gateways.vips();
        if (state.answered().isEmpty() || !step.now.reached(state.nextPoll())) {
            return;
        }
        if (state.polled().isEmpty()) {
            state = startRound(step, state);
        }
        Optional<IpAddress> polled = state.polled();
        List<NeighbourKey> batch = polled.map(state.answered()::tailMap).orElse(state.answered()).entrySet().stream()
                .filter(vip -> !polled.equals(Optional.of(vip.getKey())))
                .limit(BATCH)
                .map(vip -> new NeighbourKey(vip.getValue(), vip.getKey()))
                .toList();
        List<NeighbourRequest> requests = batch.stream()
                .flatMap(key -> NeighbourResolution.request(step, key).stream())
                .toList();
        if (!requests.isEmpty()) {
            step.emit(new NodeEffect.ResolveNeighbours(requests));
        }
        boolean finished = batch.size() < BATCH;
        step.gateways = step.gateways.withVips(state.with()
                .polled(
                        finished
                                ? Optional.empty()
                                : Optional.of(batch.getLast().address()))
                .nextPoll(finished ? state.nextRound() : step.now.plus(BATCH_PERIOD))
                .build());
    }

    private static VipOwnerState startRound(StepContext step, VipOwnerState state) {
        SortedMap<VipConflict, Long> conflicts = new TreeMap<>();
        state.conflictRounds().forEach((conflict, round) -> {
            if (state.round() - round < SILENT_ROUNDS) {
                conflicts.put(conflict, round);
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
        step.dirty |= ended;
        return state.withConflicts(conflicts)
                .with()
                .conflictEndedAt(ended ? Optional.of(step.now) : state.conflictEndedAt())
                .round(state.round() + 1)
                .nextRound(step.now.plus(ROUND))
                .build();
    }
}
