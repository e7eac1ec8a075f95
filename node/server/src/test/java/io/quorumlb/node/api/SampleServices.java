package io.quorumlb.node.api;

import io.quorumlb.node.traffic.TrafficReporter;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.NodeTrafficQuery;
import io.quorumlb.proto.v1.NodeTrafficReport;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.TrafficEntry;
import io.quorumlb.proto.v1.TrafficStats;
import java.util.stream.IntStream;

/**
 * Three services besides that of {@link SampleRequests}, and the traffic that a node reports for them.
 *
 * <ul>
 *   <li>www, tcp 10.99.0.10:80: nat, with be1 and be2
 *   <li>shop, tcp 10.99.0.9:443, team=sales: source NAT, with cart2 and cart10
 *   <li>dns, udp 10.99.0.53:5300-5310, team=infra: an empty direct pool
 * </ul>
 */
final class SampleServices implements TrafficReporter {
    private final StandaloneNode node;

    /** Whether the traffic is reported as simulated. */
    volatile boolean simulated;

    /** Creates the services next to www, and makes the node report their traffic. */
    SampleServices(StandaloneNode node) {
        this.node = node;
        var _ = node.api()
                .apply(ApplyRequest.newBuilder()
                        .setSite(Site.newBuilder()
                                .addSegments(SampleRequests.SEGMENT.getSegment().toBuilder()
                                        .addGateways(Gateway.newBuilder()
                                                .setNode("n1")
                                                .setAddress("10.20.0.250")))
                                .addPools(SampleRequests.POOL.getPool().toBuilder()
                                        .clearId()
                                        .setName("carts")
                                        .setForwarding(Forwarding.FORWARDING_SOURCE_NAT))
                                .addPools(Pool.newBuilder()
                                        .setName("resolvers")
                                        .setForwarding(Forwarding.FORWARDING_DIRECT))
                                .addMembers(member("cart10", "10.20.0.110:9000").putLabels("rack", "B7"))
                                .addMembers(member("cart2", "10.20.0.12:9000"))
                                .addListeners(Listener.newBuilder()
                                        .setName("shop")
                                        .setPool("carts")
                                        .setVip("10.99.0.9")
                                        .setPort(443)
                                        .putLabels("team", "sales"))
                                .addListeners(Listener.newBuilder()
                                        .setName("dns")
                                        .setPool("resolvers")
                                        .setVip("10.99.0.53")
                                        .setProtocol(Protocol.PROTOCOL_UDP)
                                        .setPort(5300)
                                        .setPortLast(5310)
                                        .putLabels("team", "infra")))
                        .build());
        node.traffic = this;
    }

    /** Creates www with its segment, pool and members. */
    static void createWww(StandaloneNode node) {
        var _ = node.api().createSegment(SampleRequests.SEGMENT);
        var _ = node.api().createPool(SampleRequests.POOL);
        var _ = node.api().createMember(SampleRequests.member("be1", "10.20.0.2:8080"));
        var _ = node.api().createMember(SampleRequests.member("be2", "10.20.0.3:8080"));
        var _ = node.api().createListener(SampleRequests.LISTENER);
    }

    private static Member.Builder member(String name, String address) {
        return Member.newBuilder()
                .setName(name)
                .setPool("carts")
                .setSegment("p2")
                .setAddress(address)
                .setStaticMac("02:00:00:00:02:09");
    }

    @Override
    public boolean isSimulated() {
        return simulated;
    }

    /** Reports 5 Mbit/s for www, and 1,234 connections with 2 Mbit/s for shop, all at cart10. The history covers five minutes. */
    @Override
    public NodeTrafficReport report(NodeTrafficQuery query) {
        var model = node.watch.current().cluster().model();
        var report = NodeTrafficReport.newBuilder().setCountsOpenConnections(true);
        model.listener("www")
                .ifPresent(www -> report.addListeners(
                        TrafficEntry.newBuilder().setListenerId(www.id()).setTraffic(stats(0, 5e6))));
        model.listener("shop").ifPresent(shop -> {
            var entry = TrafficEntry.newBuilder().setListenerId(shop.id()).setTraffic(stats(1234, 2e6));
            report.addListeners(entry)
                    .addMembers(entry.setMemberId(
                            model.member(shop.poolId(), "cart10").orElseThrow().id()));
        });
        IntStream.range(0, 60).forEach(age -> report.addHistory(stats(1000 - age * 10, 1e6)));
        return report.build();
    }

    private static TrafficStats stats(int connections, double bits) {
        return TrafficStats.newBuilder()
                .setOpenConnections(connections)
                .setNewConnectionsPerSecond(connections / 100.0)
                .setReceivedBitsPerSecond(bits)
                .setReturnedBitsPerSecond(bits * 10)
                .setReceivedPacketsPerSecond(bits / 1000)
                .setReturnedPacketsPerSecond(bits / 1000)
                .build();
    }
}
