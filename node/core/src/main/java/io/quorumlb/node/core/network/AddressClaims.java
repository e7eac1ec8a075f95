package io.quorumlb.node.core.network;

import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.network.Neighbour;
import io.quorumlb.node.core.state.network.Neighbour.Asking;
import io.quorumlb.node.core.state.network.Neighbour.Rival;
import io.quorumlb.node.core.state.network.Neighbour.Source;
import io.quorumlb.node.core.state.network.Neighbour.Trouble;
import io.quorumlb.node.core.state.network.NeighbourKey;
import io.quorumlb.node.core.state.network.NetworkView;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.NeighbourEntry;
import io.quorumlb.ovs.packet.NeighbourEntry.Hold;
import io.quorumlb.ovs.packet.NeighbourQuestion;
import io.quorumlb.ovs.packet.NeighbourSighting;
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
    /** The kernel's entry is used only if the neighbour has not responded to this node for this long. */
    private static final Duration KERNEL_AFTER = Duration.ofSeconds(30);

    /** A claim expires if it is not repeated within this time. */
    private static final Duration RIVAL_KEPT = Duration.ofSeconds(10);

    /** If a request is evaluated this late, its responses may still be queued. */
    private static final Duration LATE = Duration.ofSeconds(1);

    private static final int CONTESTED = 2;

    private AddressClaims() {}

    public static void heard(StepContext step, List<NeighbourSighting> sightings) {
        SortedMap<NeighbourKey, Neighbour> changed = new TreeMap<>();
        for (NeighbourSighting sighting : sightings) {
            var key = new NeighbourKey(sighting.interfaceName(), sighting.address());
            Neighbour before = step.neighbours.byKey().get(key);
            if (before != null) {
                Neighbour known = changed.getOrDefault(key, before);
                Neighbour after = switch (sighting.origin()) {
                    case NETWORK -> station(step, key, known, sighting.mac());
                    case KERNEL -> kernel(step, key, known, sighting.mac());
                };
                changed.put(key, after);
            }
        }
        step.neighbours = step.neighbours.with(changed);
    }

    /**
     * Checks the static MAC addresses against the learned ones, and updates the kernel for those that an operator
     * changed.
     */
    static void configured(StepContext step, SortedMap<NeighbourKey, Neighbour> wanted) {
        wanted.replaceAll((key, known) -> {
            Optional<MacAddress> before =
                    Optional.ofNullable(step.neighbours.byKey().get(key)).flatMap(Neighbour::configured);
            if (!before.equals(known.configured())) {
                correct(step, key, known);
            }
            return differing(step, key, known);
        });
    }

    /** Processes the kernel's whole neighbour table. */
    static void read(StepContext step, NetworkView view) {
        SortedMap<NeighbourKey, Neighbour> changed = new TreeMap<>();
        for (Map.Entry<NeighbourKey, Neighbour> entry : step.neighbours.byKey().entrySet()) {
            Optional.ofNullable(view.neighbours().get(entry.getKey().interfaceName()))
                    .flatMap(macs -> Optional.ofNullable(macs.get(entry.getKey().address())))
                    .map(mac -> kernel(step, entry.getKey(), entry.getValue(), mac))
                    .filter(after -> !after.equals(entry.getValue()))
                    .ifPresent(after -> changed.put(entry.getKey(), after));
        }
        step.neighbours = step.neighbours.with(changed);
    }

    private static Neighbour station(StepContext step, NeighbourKey key, Neighbour known, MacAddress mac) {
        if (known.learned().isEmpty()) {
            return differing(step, key, known.learned(mac, Source.NETWORK, step.now, Optional.of(step.now)));
        }
        if (known.learned().get().equals(mac)) {
            return known.confirmed(step.now);
        }
        boolean isNew = known.rival().filter(rival -> rival.mac().equals(mac)).isEmpty();
        Neighbour claimed = known.with(Optional.of(new Rival(mac, step.now)));
        return isNew ? claimed.with(claimed.asking().soon(step.now)) : claimed;
    }

    private static Neighbour kernel(StepContext step, NeighbourKey key, Neighbour known, MacAddress mac) {
        Neighbour after = known;
        if (known.learned().isEmpty()) {
            after = known.learned(mac, Source.KERNEL, step.now, Optional.empty());
        } else if (!known.learned().get().equals(mac)) {
            boolean stationsSilent = known.confirmed()
                    .filter(at -> step.now.since(at).compareTo(KERNEL_AFTER) < 0)
                    .isEmpty();
            after = stationsSilent
                    ? replaced(step, key, known, mac, Source.KERNEL, Optional.empty())
                    : known.with(known.asking().soon(step.now));
        }
        // The kernel must send probes to the same MAC address as the switch. It may have learned of a move first.
        boolean sure = after.configured().isPresent()
                || (known.answered() && known.asking().judgedAt().isEmpty());
        if (sure && !after.mac().equals(Optional.of(mac))) {
            correct(step, key, after);
        }
        return after;
    }

    private static void correct(StepContext step, NeighbourKey key, Neighbour known) {
        Hold hold = known.configured().isPresent() ? Hold.UNTIL_TOLD : Hold.UNTIL_LEARNED;
        known.mac()
                .ifPresent(mac -> step.want(new NodeEffect.CorrectNeighbour(
                        new NeighbourEntry(key.interfaceName(), key.address(), mac, hold))));
    }

    /** Skips the evaluation of requests that were never sent. The next request follows on schedule. */
    public static void notAsked(StepContext step, List<NeighbourQuestion> questions) {
        SortedMap<NeighbourKey, Neighbour> unweighed = new TreeMap<>();
        for (NeighbourQuestion question : questions) {
            var key = new NeighbourKey(question.interfaceName(), question.target());
            Neighbour known = step.neighbours.byKey().get(key);
            if (known != null) {
                Asking asking = known.asking();
                unweighed.put(key, known.with(asking.judged(asking.unanswered(), asking.contested())));
            }
        }
        step.neighbours = step.neighbours.with(unweighed);
    }

    /** Evaluates the requests whose response timeout has elapsed. */
    static void judge(StepContext step) {
        SortedMap<NeighbourKey, Neighbour> judged = new TreeMap<>();
        step.neighbours.byKey().forEach((key, known) -> {
            Optional<MonotonicTime> at = known.asking().judgedAt();
            if (at.isPresent() && step.now.reached(at.get())) {
                judged.put(key, judge(step, key, known, at.get()));
            }
        });
        step.neighbours = step.neighbours.with(judged);
    }

    private static Neighbour judge(StepContext step, NeighbourKey key, Neighbour known, MonotonicTime at) {
        if (step.now.since(at).compareTo(LATE) > 0) {
            return known.with(
                    known.asking().judged(known.asking().unanswered(), 0).soon(step.now));
        }
        boolean present = known.answered();
        Optional<Rival> rival =
                known.rival().filter(other -> step.now.since(other.heard()).compareTo(RIVAL_KEPT) < 0);
        if (!present && rival.filter(other -> claims(other, known)).isPresent()) {
            Neighbour moved = replaced(
                    step,
                    key,
                    known,
                    rival.get().mac(),
                    Source.NETWORK,
                    Optional.of(rival.get().heard()));
            return moved.with(moved.asking().judged(0, 0));
        }
        int unanswered = present ? 0 : known.asking().unanswered() + 1;
        int contested = present && known.rivalAnswered() ? known.asking().contested() + 1 : 0;
        Neighbour after = known.with(rival).with(known.asking().judged(unanswered, contested));
        if (contested >= CONTESTED) {
            return conflicting(step, key, after);
        }
        if (contested > 0) {
            // The old host may have responded just before the address moved, so ask again.
            return after.with(after.asking().soon(step.now));
        }
        return rival.isEmpty() && after.trouble() == Trouble.CONFLICT ? after.with(Trouble.NONE) : after;
    }

    /** Returns true if the claim triggered the last request or was repeated after it. */
    private static boolean claims(Rival rival, Neighbour known) {
        return known.asking()
                .asked()
                .filter(asked -> asked.since(rival.heard()).compareTo(NeighbourResolution.PERIOD) < 0)
                .isPresent();
    }

    private static Neighbour replaced(
            StepContext step,
            NeighbourKey key,
            Neighbour known,
            MacAddress mac,
            Source from,
            Optional<MonotonicTime> heard) {
        step.say(
                Severity.INFO,
                "neighbour-changed",
                "neighbour MAC address changed address=%s interface=%s from=%s to=%s heard_from=%s",
                key.address(),
                key.interfaceName(),
                known.learned().map(MacAddress::toString).orElse("nowhere"),
                mac,
                from);
        step.neighbours = step.neighbours.changed();
        Neighbour moved =
                differing(step, key, known.learned(mac, from, step.now, heard).with(Trouble.NONE));
        if (from == Source.NETWORK) {
            correct(step, key, moved);
        }
        return moved;
    }

    private static Neighbour conflicting(StepContext step, NeighbourKey key, Neighbour known) {
        if (known.trouble() != Trouble.CONFLICT && known.configured().isEmpty()) {
            step.say(
                    Severity.WARNING,
                    "neighbour-conflict",
                    "two hosts claim the same IP address address=%s interface=%s used=%s other=%s",
                    key.address(),
                    key.interfaceName(),
                    known.learned().map(MacAddress::toString).orElse("none"),
                    known.rival().map(rival -> rival.mac().toString()).orElse("none"));
            return known.with(Trouble.CONFLICT);
        }
        return known;
    }

    /** Logs once that the learned MAC address differs from the static one. */
    static Neighbour differing(StepContext step, NeighbourKey key, Neighbour known) {
        boolean differs = known.source() == Source.NETWORK
                && known.configured()
                        .filter(mac -> !known.learned().equals(Optional.of(mac)))
                        .isPresent();
        if (!differs) {
            return known.trouble() == Trouble.CONFIGURED_DIFFERS ? known.with(Trouble.NONE) : known;
        }
        if (known.trouble() != Trouble.CONFIGURED_DIFFERS) {
            step.say(
                    Severity.WARNING,
                    "static-neighbour-differs",
                    "static MAC address differs from the responding host's address=%s interface=%s configured=%s answers=%s",
                    key.address(),
                    key.interfaceName(),
                    known.configured().map(MacAddress::toString).orElse("none"),
                    known.learned().map(MacAddress::toString).orElse("none"));
        }
        return known.with(Trouble.CONFIGURED_DIFFERS);
    }
}
