package io.quorumlb.node.core.network;

import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.network.state.KnownNeighbours.Move;
import io.quorumlb.node.core.network.state.Neighbour;
import io.quorumlb.node.core.network.state.Neighbour.Claim;
import io.quorumlb.node.core.network.state.Neighbour.Polling;
import io.quorumlb.node.core.network.state.Neighbour.Priority;
import io.quorumlb.node.core.network.state.Neighbour.Problem;
import io.quorumlb.node.core.network.state.Neighbour.Role;
import io.quorumlb.node.core.network.state.Neighbour.Source;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.NeighbourEntry;
import io.quorumlb.ovs.packet.NeighbourEntry.Lifetime;
import io.quorumlb.ovs.packet.NeighbourRequest;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides the MAC address of each neighbour from ARP/ND updates and the kernel's neighbour table.
 *
 * <p>The first MAC address is accepted at once. A different one is only a claim: the node broadcasts a request and
 * accepts the claim if the current MAC address does not respond. An address that moves is followed quickly, with or
 * without gratuitous ARP, and an address that two hosts claim stays where it is.
 */
public final class AddressClaims {
    /** The kernel's entry is used only if the neighbour ignores requests, and has not responded for this long. */
    private static final Duration KERNEL_FALLBACK_AFTER = Duration.ofSeconds(30);

    /** A claim expires if it is not repeated within this time. */
    private static final Duration CLAIM_EXPIRY = Duration.ofSeconds(10);

    /** If a request is evaluated this late, its responses may still be queued. */
    private static final Duration LATE = Duration.ofSeconds(1);

    /** The time that a host with a failed probe still gets to respond, once another host has. */
    private static final Duration SUSPECT_GRACE = Duration.ofMillis(200);

    private static final int CONFLICT_THRESHOLD = 2;

    private AddressClaims() {}

    public static void onUpdates(StepContext step, List<NeighbourUpdate> updates) {
        SortedMap<NeighbourKey, Neighbour> changed = new TreeMap<>();
        SortedMap<NeighbourKey, Neighbour> resolved = new TreeMap<>();
        for (NeighbourUpdate update : updates) {
            var key = new NeighbourKey(update.interfaceName(), update.address());
            Neighbour before = step.neighbours().byKey().get(key);
            if (before != null) {
                Neighbour known = changed.getOrDefault(key, before);
                Neighbour after = switch (update.origin()) {
                    case NETWORK -> fromNetwork(step, key, known, update.mac());
                    // A router that this node cannot reach still broadcasts, above all its requests for this node.
                    case UNSOLICITED ->
                        known.learned().equals(Optional.of(update.mac()))
                                ? known
                                : fromNetwork(step, key, known, update.mac());
                    case KERNEL -> fromKernel(step, key, known, update.mac());
                };
                changed.put(key, after);
                if (known.awaitsBudget() && after.source() == Source.NETWORK) {
                    resolved.put(key, after);
                }
            }
        }
        // The kernel learns nothing from a response to this node's request, and would send its own for the first probe.
        KernelEntries.write(step, resolved, Lifetime.RENEWED);
        step.setNeighbours(step.neighbours().with(changed));
    }

    /**
     * Checks the static MAC addresses against the learned ones, and updates the kernel for those that an operator
     * changed.
     */
    static void applyStaticMacs(StepContext step, SortedMap<NeighbourKey, Neighbour> desired) {
        // A deleted member must not leave a permanent entry on an interface that the host uses too.
        step.neighbours()
                .byKey()
                .forEach((key, known) -> known.configured()
                        .filter(_ -> !desired.containsKey(key) && isShared(step, key))
                        .ifPresent(mac -> step.emit(new NodeEffect.CorrectNeighbour(
                                new NeighbourEntry(key.interfaceName(), key.address(), mac, Lifetime.DYNAMIC)))));
        desired.replaceAll((key, known) -> {
            Optional<MacAddress> before =
                    Optional.ofNullable(step.neighbours().byKey().get(key)).flatMap(Neighbour::configured);
            if (!before.equals(known.configured())) {
                updateKernel(step, key, known);
            }
            return checkStaticMac(step, key, known);
        });
    }

    /** Processes the kernel's whole neighbour table. */
    static void onKernelTable(StepContext step, NetworkView view) {
        SortedMap<NeighbourKey, Neighbour> changed = new TreeMap<>();
        for (Map.Entry<NeighbourKey, Neighbour> entry :
                step.neighbours().byKey().entrySet()) {
            Optional.ofNullable(view.neighbours().get(entry.getKey().interfaceName()))
                    .flatMap(macs -> Optional.ofNullable(macs.get(entry.getKey().address())))
                    .map(mac -> fromKernel(step, entry.getKey(), entry.getValue(), mac))
                    .filter(after -> !after.equals(entry.getValue()))
                    .ifPresent(after -> changed.put(entry.getKey(), after));
        }
        step.setNeighbours(step.neighbours().with(changed));
    }

    private static Neighbour fromNetwork(StepContext step, NeighbourKey key, Neighbour known, MacAddress mac) {
        if (known.learned().isEmpty()) {
            return checkStaticMac(step, key, known.learned(mac, Source.NETWORK, step.now, Optional.of(step.now)));
        }
        if (known.learned().get().equals(mac)) {
            return known.confirmed(step.now);
        }
        boolean isNew = known.claim().filter(rival -> rival.mac().equals(mac)).isEmpty();
        Neighbour claimed = known.with(Optional.of(new Claim(mac, step.now)));
        Polling polling = known.suspect() ? known.polling().evaluatedBy(step.now.plus(SUSPECT_GRACE)) : known.polling();
        return claimed.with(isNew ? polling.soon(step.now) : polling);
    }

    private static Neighbour fromKernel(StepContext step, NeighbourKey key, Neighbour known, MacAddress mac) {
        Neighbour after = known;
        if (known.learned().isEmpty()) {
            after = known.learned(mac, Source.KERNEL, step.now, Optional.empty());
        } else if (!known.learned().get().equals(mac)) {
            boolean hostSilent = known.polling().unanswered() > 0
                    && known.confirmed()
                            .filter(at -> step.now.since(at).compareTo(KERNEL_FALLBACK_AFTER) < 0)
                            .isEmpty();
            after = hostSilent
                    ? replaceMac(step, key, known, mac, Source.KERNEL, Optional.empty())
                    : known.with(known.polling().soon(step.now));
        }
        // The kernel must send probes to the same MAC address as the switch. It may have learned of a move first.
        boolean sure = after.configured().isPresent()
                || (known.responded() && known.polling().evaluateAt().isEmpty());
        if (sure && !after.mac().equals(Optional.of(mac))) {
            updateKernel(step, key, after);
        }
        return after;
    }

    private static boolean isShared(StepContext step, NeighbourKey key) {
        return step.settings().attachments().stream()
                .anyMatch(attachment ->
                        attachment.shared() && attachment.interfaceName().equals(key.interfaceName()));
    }

    private static void updateKernel(StepContext step, NeighbourKey key, Neighbour known) {
        Lifetime hold = known.configured().isPresent() ? Lifetime.PERMANENT : Lifetime.DYNAMIC;
        known.mac()
                .ifPresent(mac -> step.emit(new NodeEffect.CorrectNeighbour(
                        new NeighbourEntry(key.interfaceName(), key.address(), mac, hold))));
    }

    /** Skips the evaluation of requests that were never sent. The next request follows within a period. */
    public static void onRequestsNotSent(StepContext step, List<NeighbourRequest> requests) {
        SortedMap<NeighbourKey, Neighbour> skipped = new TreeMap<>();
        for (NeighbourRequest request : requests) {
            var key = new NeighbourKey(request.interfaceName(), request.target());
            Neighbour known = step.neighbours().byKey().get(key);
            if (known != null) {
                Polling polling = known.polling();
                skipped.put(
                        key,
                        known.with(polling.evaluated(polling.unanswered(), polling.contested())
                                .dueBy(step.now.plus(NeighbourRequests.PERIOD))));
            }
        }
        step.setNeighbours(step.neighbours().with(skipped));
    }

    /** Evaluates the requests whose response timeout has elapsed. */
    static void evaluate(StepContext step) {
        SortedMap<NeighbourKey, Neighbour> evaluated = new TreeMap<>();
        step.neighbours().byKey().forEach((key, known) -> {
            Optional<MonotonicTime> at = known.polling().evaluateAt();
            if (at.isPresent() && step.now.reached(at.get())) {
                evaluated.put(key, evaluate(step, key, known, at.get()));
            }
        });
        step.setNeighbours(step.neighbours().with(evaluated));
    }

    private static Neighbour evaluate(StepContext step, NeighbourKey key, Neighbour known, MonotonicTime at) {
        if (step.now.since(at).compareTo(LATE) > 0) {
            return known.with(
                    known.polling().evaluated(known.polling().unanswered(), 0).soon(step.now));
        }
        boolean present = known.responded();
        Optional<Claim> rival =
                known.claim().filter(other -> step.now.since(other.receivedAt()).compareTo(CLAIM_EXPIRY) < 0);
        if (!present && rival.filter(other -> claims(other, known)).isPresent()) {
            known.learned()
                    .ifPresent(from -> recordMove(step, key, from, rival.get().mac()));
            Neighbour moved = replaceMac(
                    step,
                    key,
                    known,
                    rival.get().mac(),
                    Source.NETWORK,
                    Optional.of(rival.get().receivedAt()));
            return moved.with(moved.polling().evaluated(0, 0));
        }
        int unanswered = present ? 0 : known.polling().unanswered() + 1;
        int contested = present && known.claimantResponded() ? known.polling().contested() + 1 : 0;
        Polling polling = known.polling().evaluated(unanswered, contested);
        if (!present || rival.isPresent()) {
            polling = polling.dueBy(polling.requestedAt().orElse(at).plus(NeighbourRequests.PERIOD));
        }
        // Without probes, only further requests show that a host has died.
        if (known.role() == Role.POLLED
                && known.confirmed().isPresent()
                && !present
                && unanswered < Neighbour.SILENT_AFTER) {
            polling = polling.with(Priority.URGENT);
        }
        Neighbour after = known.with(rival).with(polling);
        if (contested >= CONFLICT_THRESHOLD) {
            return markConflict(step, key, after);
        }
        if (contested > 0) {
            // The old host may have responded just before the address moved, so ask again.
            return after.with(after.polling().soon(step.now));
        }
        if (present && rival.isEmpty()) {
            correctKernel(step, key, after);
        }
        return rival.isEmpty() && after.problem() == Problem.CONFLICT ? after.with(Problem.NONE) : after;
    }

    private static void recordMove(StepContext step, NeighbourKey key, MacAddress from, MacAddress to) {
        boolean repeated = recentMove(step)
                .filter(last -> !last.key().equals(key)
                        && last.from().equals(from)
                        && last.to().equals(to))
                .isPresent();
        step.setNeighbours(step.neighbours().withLastMove(Optional.of(new Move(key, from, to, step.now, repeated))));
    }

    private static Optional<Move> recentMove(StepContext step) {
        return step.neighbours()
                .lastMove()
                .filter(move -> !step.now.reached(move.at().plus(CLAIM_EXPIRY)));
    }

    /**
     * Follows a host with many addresses faster than the budget allows. Once two addresses have made the same move, it
     * is assumed for the others of that MAC address whose probes fail too. Their due requests verify it.
     *
     * @param waiting the neighbours with a failed probe or a claim whose requests wait for the budget
     */
    static void followHost(StepContext step, SortedMap<NeighbourKey, Neighbour> waiting) {
        recentMove(step).filter(Move::repeated).ifPresent(move -> {
            SortedMap<NeighbourKey, Neighbour> moved = new TreeMap<>();
            waiting.forEach((key, known) -> {
                if (key.interfaceName().equals(move.key().interfaceName())
                        && known.learned().equals(Optional.of(move.from()))
                        && known.claim()
                                .map(rival -> rival.mac().equals(move.to()))
                                .orElse(true)) {
                    moved.put(key, adopt(step, key, known, move.to(), Source.NETWORK, Optional.empty()));
                }
            });
            KernelEntries.write(step, moved, Lifetime.DYNAMIC);
            step.setNeighbours(step.neighbours().with(moved));
        });
    }

    /** The kernel's table is read at the polling period too, so every read may fall into the wait for a response. */
    private static void correctKernel(StepContext step, NeighbourKey key, Neighbour known) {
        step.network()
                .view()
                .map(view -> view.neighbours().get(key.interfaceName()))
                .map(macs -> macs.get(key.address()))
                .filter(mac -> !known.mac().equals(Optional.of(mac)))
                .ifPresent(_ -> updateKernel(step, key, known));
    }

    /** Returns true if the claim triggered the last request or was repeated after it. */
    private static boolean claims(Claim rival, Neighbour known) {
        return known.polling()
                .requestedAt()
                .filter(asked -> asked.since(rival.receivedAt()).compareTo(NeighbourRequests.PERIOD) < 0)
                .isPresent();
    }

    private static Neighbour replaceMac(
            StepContext step,
            NeighbourKey key,
            Neighbour known,
            MacAddress mac,
            Source from,
            Optional<MonotonicTime> confirmedAt) {
        Neighbour moved = adopt(step, key, known, mac, from, confirmedAt);
        if (from == Source.NETWORK) {
            updateKernel(step, key, moved);
        }
        return moved;
    }

    private static Neighbour adopt(
            StepContext step,
            NeighbourKey key,
            Neighbour known,
            MacAddress mac,
            Source from,
            Optional<MonotonicTime> confirmedAt) {
        step.logEvent(
                Severity.INFO,
                "neighbour-changed",
                "neighbour MAC address changed address=%s interface=%s from=%s to=%s heard_from=%s",
                key.address(),
                key.interfaceName(),
                known.learned().map(MacAddress::toString).orElse("nowhere"),
                mac,
                from);
        step.setNeighbours(step.neighbours().changed());
        return checkStaticMac(
                step, key, known.learned(mac, from, step.now, confirmedAt).with(Problem.NONE));
    }

    private static Neighbour markConflict(StepContext step, NeighbourKey key, Neighbour known) {
        if (known.problem() != Problem.CONFLICT && known.configured().isEmpty()) {
            step.logEvent(
                    Severity.WARNING,
                    "neighbour-conflict",
                    "two hosts claim the same IP address address=%s interface=%s used=%s other=%s",
                    key.address(),
                    key.interfaceName(),
                    known.learned().map(MacAddress::toString).orElse("none"),
                    known.claim().map(rival -> rival.mac().toString()).orElse("none"));
            return known.with(Problem.CONFLICT);
        }
        return known;
    }

    /** Logs once that the learned MAC address differs from the static one. */
    static Neighbour checkStaticMac(StepContext step, NeighbourKey key, Neighbour known) {
        boolean differs = known.source() == Source.NETWORK
                && known.configured()
                        .filter(mac -> !known.learned().equals(Optional.of(mac)))
                        .isPresent();
        if (!differs) {
            return known.problem() == Problem.CONFIGURED_DIFFERS ? known.with(Problem.NONE) : known;
        }
        if (known.problem() != Problem.CONFIGURED_DIFFERS) {
            step.logEvent(
                    Severity.WARNING,
                    "static-neighbour-differs",
                    "static MAC address differs from the responding host's address=%s interface=%s configured=%s answers=%s",
                    key.address(),
                    key.interfaceName(),
                    known.configured().map(MacAddress::toString).orElse("none"),
                    known.learned().map(MacAddress::toString).orElse("none"));
        }
        return known.with(Problem.CONFIGURED_DIFFERS);
    }
}
