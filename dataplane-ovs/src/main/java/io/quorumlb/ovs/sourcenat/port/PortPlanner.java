package io.quorumlb.ovs.sourcenat.port;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.sourcenat.PortReuse;
import io.quorumlb.ovs.pipeline.sourcenat.PortReuseFlows;
import io.quorumlb.ovs.pipeline.sourcenat.ShortZoneFlows;
import io.quorumlb.ovs.sourcenat.port.PortShortage.Remedy;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Estimates the source ports in use from the number of new connections, and chooses each listener's {@link PortReuse}.
 * Every kind of reuse has a price, so it starts only shortly before Linux's search for a free port would begin to fail. It reads
 * no clock; times are in nanoseconds.
 */
final class PortPlanner {
    /** The search tries 128 consecutive ports first, and that fails now and then from about 70 % on. */
    static final double CROWDED = 0.65;

    /** Covers the delay of the counters, the period of the samples and the change of the switch. */
    private static final int LOOKAHEAD_SECONDS = 3;

    /** With fewer recent connections, there is little to evict. */
    private static final double EVICTABLE_MIN = 0.1;

    /** A reuse stays for this long after its last reason. */
    private static final long LINGER = TimeUnit.SECONDS.toNanos(30);

    /** The replies need the short zones until their last entry has expired. */
    private static final long REPLY_LINGER = 2 * ShortZoneFlows.TIMEOUT.toNanos();

    /** The time in which a new controller's history fills. */
    private static final long INHERITED = TimeUnit.MINUTES.toNanos(2);

    private static final long SHORTAGE_MEMORY = TimeUnit.HOURS.toNanos(1);

    private record Choice(int listener, PortReuse reuse) {}

    private record Peak(PortShortage shortage, long at) {}

    private final Map<Destination, PortHistory> histories = new HashMap<>();
    private final Map<Choice, Long> until = new HashMap<>();
    private final SortedMap<Destination, Peak> peaks = new TreeMap<>();
    private double usage;

    /** The destinations for which the last plan has chosen the short timeout. */
    private final Set<Destination> shortLived = new HashSet<>();

    /** Returns the rate below which a destination needs no history: it takes a tenth of the ports in 100 s. */
    static double negligibleRate(PortSupply supply) {
        return supply.ports() / 1000.0;
    }

    /** Keeps the settings of an earlier controller until this one knows better. */
    void inherit(SortedMap<Integer, PortReuse> found, long now) {
        found.forEach((listener, reuse) -> until.putIfAbsent(new Choice(listener, reuse), now + INHERITED));
    }

    /** Records the connections that have opened in an interval. */
    void record(PortSupply supply, long from, long now, Map<Destination, Long> opened, Map<Destination, Long> lasting) {
        double negligible = negligibleRate(supply) * (now - from) / TimeUnit.SECONDS.toNanos(1);
        opened.forEach((destination, count) -> {
            if (count >= negligible) {
                histories
                        .computeIfAbsent(destination, _ -> new PortHistory())
                        .add(new PortHistory.Sample(
                                from,
                                now,
                                count,
                                lasting.getOrDefault(destination, 0L),
                                shortLived.contains(destination)));
            }
        });
    }

    /**
     * Returns the settings for the kernel datapath, by listener.
     *
     * @param lasting the open connections from this node's source addresses
     */
    SortedMap<Integer, PortReuse> plan(
            SourceNatRules rules,
            Destinations destinations,
            PortSupply supply,
            Map<Destination, Long> lasting,
            long now) {
        var round = new Round(rules, destinations, supply, now);
        usage = 0;
        shortLived.clear();
        Set<Destination> active = new HashSet<>(histories.keySet());
        active.addAll(lasting.keySet());
        for (Destination destination : active) {
            PortHistory history = histories.getOrDefault(destination, new PortHistory());
            history.forget(now - round.hold(destination).toNanos());
            if (destination.protocol() == Protocol.TCP) {
                round.planTcp(destination, history, lasting.getOrDefault(destination, 0L));
            } else {
                round.planUdp(destination, history, lasting.getOrDefault(destination, 0L));
            }
        }
        histories.values().removeIf(history -> history.opened() == 0);
        peaks.values().removeIf(peak -> now - peak.at() > SHORTAGE_MEMORY);
        peaks.keySet()
                .removeIf(destination -> destinations.listeners(destination).isEmpty());
        until.values().removeIf(end -> now - end >= 0);
        return round.choices();
    }

    /** Returns the share of the ports that no new connection can take, at the fullest destination. */
    double usage() {
        return usage;
    }

    /** Returns the shortages of the last hour. */
    List<PortShortage> shortages() {
        return peaks.values().stream().map(Peak::shortage).toList();
    }

    /** One pass over the destinations. */
    private final class Round {
        private final SourceNatRules rules;
        private final Destinations destinations;
        private final PortSupply supply;
        private final long now;
        private final boolean kernel;

        Round(SourceNatRules rules, Destinations destinations, PortSupply supply, long now) {
            this.rules = rules;
            this.destinations = destinations;
            this.supply = supply;
            this.now = now;
            kernel = rules.intent().datapath() == DatapathType.SYSTEM;
        }

        Duration hold(Destination destination) {
            return destination.protocol() == Protocol.TCP
                    ? supply.closedTcp()
                    : rules.timeouts().udp();
        }

        private long ports(Destination destination) {
            return supply.ports() * destinations.sources(destination);
        }

        private boolean isCrowded(Destination destination, double used) {
            return used >= CROWDED * ports(destination);
        }

        /** Anchors start at a rate that would crowd the ports, because each port that is freed early makes a later SYN fail. */
        void planTcp(Destination destination, PortHistory history, long lasting) {
            double rate = history.rate(now);
            // A client that reuses its port replaces its closed connection, so a few clients open more than they hold.
            long used = Math.min(supply.connectionsMax(), Math.max(lasting, history.opened() + history.older(lasting)));
            boolean turnsOver = history.opened() >= EVICTABLE_MIN * ports(destination);
            boolean crowded = turnsOver && isCrowded(destination, used + LOOKAHEAD_SECONDS * rate);
            if (crowded && supply.evicts()) {
                choose(destinations.listeners(destination), PortReuse.RETRY_WITHOUT_TIMESTAMP);
            } else if (crowded
                    || isCrowded(destination, rate * hold(destination).toSeconds())) {
                choose(destinations.listeners(destination), PortReuse.ANCHORS);
            }
            if (supply.evicts() || isCrowded(destination, (double) lasting)) {
                observe(destination, supply.evicts() ? lasting : used, Remedy.MORE_MEMBERS);
            } else {
                observe(destination, used, kernel ? Remedy.NEWER_KERNEL : Remedy.KERNEL_DATAPATH);
            }
        }

        /** The two pairs of zones allocate ports independently, so all listeners of a destination must use the same. */
        void planUdp(Destination destination, PortHistory history, long lasting) {
            double rate = history.rate(now);
            long used = Math.max(lasting, history.openedWithOrdinaryTimeout());
            long demand = Math.max(lasting, history.opened());
            if (!isCrowded(destination, demand + LOOKAHEAD_SECONDS * rate)) {
                observe(destination, used, Remedy.SHORTER_UDP_TIMEOUT);
                return;
            }
            Set<ServedListener> listeners = destinations.connectedTo(destinations.listeners(destination));
            if (!listeners.stream().allMatch(PortReuseFlows::allowsShortTimeout)) {
                observe(destination, used, Remedy.SHORTER_UDP_TIMEOUT);
            } else if (kernel) {
                choose(listeners, PortReuse.SHORT_TIMEOUT);
                shortLived.add(destination);
                observe(destination, Math.round(rate * ShortZoneFlows.TIMEOUT.toSeconds()), Remedy.MORE_MEMBERS);
            } else {
                observe(destination, used, Remedy.KERNEL_DATAPATH);
            }
        }

        private void choose(Set<ServedListener> listeners, PortReuse reuse) {
            listeners.forEach(listener -> extend(new Choice(listener.id(), reuse), now + LINGER));
        }

        private void extend(Choice choice, long end) {
            until.merge(choice, end, (earlier, later) -> later - earlier > 0 ? later : earlier);
        }

        /** Dropped and repeated SYNs count as connections, so the estimate can exceed the ports. */
        private void observe(Destination destination, long used, Remedy remedy) {
            long ports = ports(destination);
            var current = new PortShortage(destination, Math.min(used, ports), ports, remedy);
            usage = Math.max(usage, current.ratio());
            Peak earlier = peaks.get(destination);
            if (earlier != null && earlier.shortage().ports() != ports) {
                // The operator has changed the source addresses.
                peaks.remove(destination);
            }
            if (isCrowded(destination, (double) used)) {
                peaks.merge(
                        destination,
                        new Peak(current, now),
                        (peak, next) ->
                                next.shortage().used() >= peak.shortage().used() ? next : peak);
            }
        }

        /** Drops the choices that a change of the listeners has made wrong. */
        SortedMap<Integer, PortReuse> choices() {
            SortedMap<Integer, PortReuse> chosen = new TreeMap<>();
            if (!kernel || until.isEmpty()) {
                return chosen;
            }
            for (ServedListener listener : rules.intent().listeners()) {
                for (PortReuse reuse : PortReuse.values()) {
                    if (until.containsKey(new Choice(listener.id(), reuse)) && allows(listener, reuse)) {
                        chosen.put(listener.id(), reuse);
                    }
                }
            }
            var replies = new Choice(PortReuseFlows.NO_LISTENER, PortReuse.SHORT_TIMEOUT);
            if (chosen.containsValue(PortReuse.SHORT_TIMEOUT)) {
                until.put(replies, now + REPLY_LINGER);
            }
            if (until.containsKey(replies)) {
                chosen.put(replies.listener(), replies.reuse());
            }
            return chosen;
        }

        private boolean allows(ServedListener listener, PortReuse reuse) {
            return rules.intent().forwardingOf(listener) == Forwarding.SOURCE_NAT
                    && (reuse == PortReuse.SHORT_TIMEOUT
                            ? destinations.connectedTo(Set.of(listener)).stream()
                                    .allMatch(other -> PortReuseFlows.allowsShortTimeout(other)
                                            && until.containsKey(new Choice(other.id(), reuse)))
                            : !listener.matchesUdp());
        }
    }
}
