package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.Tags;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.net.Traffic;
import io.quorumlb.node.core.install.state.TrafficView;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.pipeline.counter.PacketCount;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Meters for the switch's traffic counters: two per listener and direction, two per listener, member and direction, the
 * connections of both with source NAT, and one per drop location.
 */
final class TrafficMeters {
    private static final String IN = "in";
    private static final String OUT = "out";

    private final ObjectMeters meters;

    TrafficMeters(ObjectMeters meters) {
        this.meters = meters;
    }

    /**
     * Updates the meters from the current counters.
     *
     * @param open empty while the node does not know its open connections
     */
    void update(TrafficView view, Optional<OpenConnections> open, ConfiguredPools configured) {
        Map<Integer, Long> openByListener = new HashMap<>();
        open.ifPresent(known -> known.counts()
                .forEach((key, count) -> openByListener.merge(key.listener(), count.attributed(), Long::sum)));
        view.listeners().forEach(of -> {
            Tags tags = tags(of.listener());
            of.opened()
                    .ifPresent(opened -> connectionMeters(
                            "quorumlb.listener",
                            "per listener",
                            tags,
                            opened,
                            open.map(_ ->
                                    openByListener.getOrDefault(of.listener().id(), 0L))));
            if (of.listener().filtersSources()) {
                meters.counter(
                        "quorumlb.listener.filtered.packets",
                        "Packets that a listener's allow list or deny list dropped",
                        tags,
                        of.filtered().total().packets());
            }
            packetAndByteCounters(
                    "quorumlb.listener",
                    "per listener and direction",
                    tags.and("direction", IN),
                    of.received().total());
            packetAndByteCounters(
                    "quorumlb.listener",
                    "per listener and direction",
                    tags.and("direction", OUT),
                    of.returned().total());
        });
        // A deleted member may have the name of its replacement.
        view.members().stream().filter(of -> !of.member().retired()).forEach(of -> {
            Tags tags = tags(of.listener())
                    .and(
                            "member",
                            of.member().name(),
                            "pool",
                            Integer.toString(configured.idOf(of.member().poolId())));
            of.opened()
                    .ifPresent(opened -> connectionMeters(
                            "quorumlb.member",
                            "per listener and member",
                            tags,
                            opened,
                            open.map(known -> known.of(
                                            of.member().id(), of.listener().id())
                                    .attributed())));
            packetAndByteCounters(
                    "quorumlb.member",
                    "per listener, member and direction",
                    tags.and("direction", IN),
                    of.forwarded().total());
            packetAndByteCounters(
                    "quorumlb.member",
                    "per listener, member and direction",
                    tags.and("direction", OUT),
                    of.returned().total());
        });
        view.drops().stream()
                .collect(Collectors.groupingBy(
                        of -> tags(of, configured),
                        Collectors.summingLong(of -> of.dropped().total().packets())))
                .forEach((tags, packets) ->
                        meters.counter("quorumlb.dropped.packets", "Packets that the switch dropped", tags, packets));
        meters.counter(
                "quorumlb.echoed.packets",
                "ICMP echo requests that the switch replied to",
                Tags.empty(),
                view.echoed().total().packets());
    }

    private static Tags tags(TrafficView.OfDrop of, ConfiguredPools configured) {
        int pool = configured.idOf(of.drop().poolId());
        return Tags.of(
                "cause",
                of.drop().cause().name().toLowerCase(Locale.ROOT),
                "table",
                Integer.toString(of.drop().table()),
                "pool",
                pool == 0 ? "" : Integer.toString(pool),
                "member",
                of.member());
    }

    private static Tags tags(Listener listener) {
        return Tags.of(
                "listener",
                listener.name(),
                "vip",
                listener.vip().toString(),
                "protocol",
                listener.traffic()
                        .transport()
                        .map(transport -> transport.name().toLowerCase(Locale.ROOT))
                        .orElse("any"),
                "port",
                ports(listener.traffic()));
    }

    private static String ports(Traffic traffic) {
        return switch (traffic) {
            case Traffic.Ports ports -> ports.ports().toString();
            case Traffic.AllPorts _, Traffic.Everything _ -> "all";
        };
    }

    private void connectionMeters(String name, String of, Tags tags, long opened, Optional<Long> open) {
        meters.counter(
                name + ".new.connections", "Source NAT connections that this node has opened, " + of, tags, opened);
        open.ifPresent(count -> meters.gauge(
                name + ".open.connections",
                "Open source NAT connections, %s. Each counts on one node only".formatted(of),
                tags,
                count.doubleValue()));
    }

    private void packetAndByteCounters(String name, String of, Tags tags, PacketCount count) {
        meters.counter(name + ".packets", "Packets " + of, tags, count.packets());
        meters.counter(name + ".bytes", "Bytes " + of + ", including Ethernet headers", tags, count.bytes());
    }
}
