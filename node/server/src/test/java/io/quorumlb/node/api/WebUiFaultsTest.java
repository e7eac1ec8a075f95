package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.core.gossip.state.EntryContent;
import io.quorumlb.node.core.gossip.state.EntryKey;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.gossip.state.Heartbeat;
import io.quorumlb.node.core.gossip.state.RecordDelta;
import io.quorumlb.node.core.gossip.state.RecordEntry;
import io.quorumlb.node.core.gossip.state.UnknownBytes;
import io.quorumlb.node.core.report.ReportBuilder;
import io.quorumlb.node.core.report.state.TakeoverReport;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.CreateServiceRequest;
import io.quorumlb.proto.v1.DeleteServiceRequest;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.ServiceConfig;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.UpdateServiceRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Checks what the web UI tells an operator about a dead port, an outgoing server and a lost quorum. */
class WebUiFaultsTest extends WebUiFixture {
    private static ServiceConfig.Builder shop(String hostOfB) {
        var service = ServiceConfig.newBuilder().setName("shop").setVip("10.99.0.11:80:8081,443:8443");
        service.getPoolBuilder().setMonitor(SampleRequests.POOL.getPool().getMonitor());
        return service.addMembers(server("a", "10.20.0.12")).addMembers(server("b", hostOfB));
    }

    private static Member.Builder server(String name, String host) {
        return Member.newBuilder().setName(name).setAddress(host).setStaticMac("02:00:00:00:02:09");
    }

    private static Site.Builder withGateway() {
        return Site.newBuilder()
                .addSegments(SampleRequests.SEGMENT.getSegment().toBuilder()
                        .addGateways(Gateway.newBuilder().setNode("n1").setAddress("10.20.0.250")));
    }

    private void createShop() {
        var _ = node.api()
                .apply(ApplyRequest.newBuilder().setSite(withGateway()).build());
        var _ = node.api()
                .createService(CreateServiceRequest.newBuilder()
                        .setService(shop("10.20.0.13"))
                        .build());
    }

    private static String colour(String selector) throws IOException {
        return evaluate("document.querySelector('%s .state').classList[1]".formatted(selector));
    }

    @Test
    void deadPortCountsAsDownWhileItsServersServeTheOther() throws IOException {
        createShop();
        open("/");
        browser.await("#headline", "2 of 2 services serving");
        browser.await("#changes", "pool shop: 2 of 2 members eligible on ports 80, 443");
        node.silentPort = 8443;
        browser.await("#headline", "^1 of 2 services partly down$");
        browser.await("#problems", "degraded, port 443 down\\s+shop");
        browser.await("#services", "shop.*degraded, port 443 down.*0-2/2");
        browser.await("#states", "down 1\\s+degraded 0\\s+serving 1");
        assertEquals(
                List.of("bad", "bad", "bad"), List.of(colour("#headline"), colour("#problems"), colour("#services")));
        run("await page.click('#states a:has-text(\"down\")');");
        awaitRows("#services", "shop");

        open("/services/shop");
        browser.await("#facts", "2 of 2 members on port 80, 0 of 2 on port 443");
        browser.await("#members tbody tr", "80 serving.*443 down.*\\s100\\s+0 of 100");
        String changes = browser.await("#changes", "0 of 2 members eligible on port 443.*shop created");
        assertFalse(changes.contains("shop.443"), changes);

        run("await page.click('#facts a:text(\"443\")');");
        browser.await("#headline", "Port 443 of shop down");
        browser.await("#problems", "^port 443 down\\s+shop");
        browser.await("#facts", "Service\\s+shop degraded, port 443 down");

        var _ = node.api()
                .deleteService(DeleteServiceRequest.newBuilder().setName("shop").build());
        open("/");
        changes = browser.await("#changes", "ports 80, 443 of service shop deleted");
        assertFalse(changes.contains("shop.443"), changes);
    }

    @Test
    void searchFindsTargetPortsAndOnlyWholeAddressesAndLabels() throws IOException {
        var site = Site.newBuilder();
        for (int host : List.of(2, 23)) {
            site.addListeners(Listener.newBuilder()
                    .setName("s" + host)
                    .setPool("web")
                    .setVip("10.98.0." + host)
                    .setPort(80)
                    .setMemberPort(9000 + host)
                    .putLabels("team", "t" + host));
        }
        var _ = node.api().apply(ApplyRequest.newBuilder().setSite(site).build());
        open("/");
        for (String text : List.of("10.98.0.2", "team=t2", "9002", "10.20.0.3:9002")) {
            run("await page.fill('#search', '10.98.');");
            awaitRows("#services", "s2", "s23");
            run("await page.fill('#search', '%s');".formatted(text));
            awaitRows("#services", "s2");
        }
    }

    @Test
    void outgoingServerHasARowWhileItMayHaveConnections() throws IOException {
        createShop();
        open("/");
        browser.await("#headline", "2 of 2 services serving");
        node.silentMember = "10.20.0.14:";
        var _ = node.api()
                .updateService(UpdateServiceRequest.newBuilder()
                        .setService(shop("10.20.0.14"))
                        .build());
        browser.await("#members", "shop/b\\s+deleted, but serves until its replacement does; do not switch it off yet");
        run("await page.fill('#search', '10.20.0.13');");
        browser.await("#services", "shop\\s+member b 10.20.0.13");
        run("await page.click('#services .note a');");
        browser.await("#members-status", "1 member matches");
        browser.await("#members", "80 outgoing.*443 outgoing.*10.20.0.13");
        browser.await("#shares", "b \\(outgoing\\)\\s+\\d\\d\\.\\d %");

        var _ = node.api()
                .drainMember(DrainMemberRequest.newBuilder()
                        .setPool("shop")
                        .setMember("10.20.0.13:8081")
                        .build());
        browser.await(
                "#members", "switch it off after 'lbctl member drain shop/10.20.0.13:8081 --wait gone'.*443 deleted");
        node.silentMember = "";
        browser.await("#shares", "b \\(deleted\\)\\s+0\\.0 %");
        browser.await("#changes", "eligible on ports 80, 443 · b at [0-9.:]+ replaced");
    }

    @Test
    void lostQuorumNamesItsEffectItsRemedyAndTheProvisionalHolder() throws IOException {
        close();
        start(StandaloneNode.ofThree(new Leadership.Leading(1), new TreeMap<>()));
        var _ = node.api()
                .apply(ApplyRequest.newBuilder()
                        .setSite(withGateway()
                                .addPools(Pool.newBuilder()
                                        .setName("carts")
                                        .setForwarding(Forwarding.FORWARDING_SOURCE_NAT))
                                .addListeners(Listener.newBuilder()
                                        .setName("cart")
                                        .setPool("carts")
                                        .setVip("10.20.0.50")
                                        .setPort(80)))
                        .build());
        node.hear(new Leadership.Searching(2));
        open("/");
        browser.await(
                "#problems",
                "^no quorum\\s+cluster\\s+n1 finds no quorum, which needs 2 of 3 voters.*those clients can fail"
                        + ".*Start the missing controllers.*unreachable: n2, n3");
        browser.await("#headline", "^No quorum: ");
        assertEquals("bad", colour("#headline"));
        assertEquals("true", evaluate("document.title.startsWith('No quorum: ')"));

        try (var other = Executors.newSingleThreadScheduledExecutor()) {
            var sequence = new AtomicLong();
            var _ = other.scheduleAtFixedRate(
                    () -> node.hear(
                            StandaloneNode.N2, holding(sequence.incrementAndGet(), Ipv4Address.parse("10.20.0.50"))),
                    0,
                    100,
                    TimeUnit.MILLISECONDS);
            browser.await("#services", "cart.*provisionally on n2");
            open("/services/cart");
            browser.await("#facts", "ARP/ND, provisionally by n2");
            browser.await("main", "no quorum.*n2 answers provisionally, until a leader confirms an owner");
        }
    }

    /** Returns the second node's heartbeat and its report that it holds an address. */
    private GossipMessage holding(long sequence, IpAddress address) {
        var report = ReportBuilder.report(node.watch.current(), new MonotonicTime(System.nanoTime()));
        var takeover = new TakeoverReport(new TreeSet<>(List.of(address)), 0, "");
        var entry = new RecordEntry(
                new EntryKey(EntryKey.NODE, 0),
                1,
                new EntryContent.OfNode(report.withGateways(report.gateways().withTakeover(takeover))),
                UnknownBytes.NONE);
        return new GossipMessage(
                List.of(new Heartbeat(
                        StandaloneNode.N2,
                        1,
                        sequence,
                        1,
                        Duration.ZERO,
                        new TreeMap<>(),
                        new TreeMap<>(),
                        Duration.ZERO,
                        GossipState.PERIOD,
                        UnknownBytes.NONE)),
                List.of(new RecordDelta(StandaloneNode.N2, 1, 0, 1, 1, List.of(entry))),
                List.of(),
                List.of());
    }
}
