package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.FieldMask;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.consensus.pool.Suspicion;
import io.quorumlb.node.core.gossip.state.EntryContent;
import io.quorumlb.node.core.gossip.state.EntryKey;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.gossip.state.Heartbeat;
import io.quorumlb.node.core.gossip.state.RecordDelta;
import io.quorumlb.node.core.gossip.state.RecordEntry;
import io.quorumlb.node.core.gossip.state.UnknownBytes;
import io.quorumlb.node.core.report.ReportBuilder;
import io.quorumlb.node.core.report.state.HandshakeCounts;
import io.quorumlb.node.core.report.state.HandshakeReport;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.BalanceMethod;
import io.quorumlb.proto.v1.CreateListenerRequest;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.UpdatePoolRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Checks that the web UI follows the state of the cluster and of its own connection. */
class WebUiStatusTest extends WebUiFixture {
    /** The probe interval of {@link SampleRequests}. */
    private static final Duration INTERVAL = Duration.ofMillis(100);

    @Test
    void showsMemberFailureAndRecoveryWithoutReload() throws IOException {
        open("/");
        browser.await("#headline", "1 of 1 service serving");
        run(
                "await page.locator('#problems').waitFor({ state: 'hidden' }); await page.evaluate(() => { window.same = true; });");
        node.silentMember = "10.20.0.2:8080";
        browser.await("#headline", "1 of 1 service degraded");
        browser.await("#problems", "degraded\\s+www\\s+be1: silent, seen by 1 of 1 nodes");
        browser.await("#services", "www.*degraded.*1/2");
        browser.await(
                "#members",
                "web/be1\\s+keeps its connections\\s+down for \\d+ s\\s+silent\\s+10.20.0.2:8080\\s+down n1");
        browser.await("#changes", "cluster\\s+pool web: 1 of 2 members eligible · be1 down");
        run("await page.click('#problems a');");
        browser.await("#slots-change", "moved 1\\d\\d of 256 slots \\(shaded cells\\): be1 down");
        node.membersAnswer = false;
        browser.await("#headline", "www down");
        browser.await("#problems", "client packets are dropped");
        node.silentMember = "";
        node.membersAnswer = true;
        browser.await("#headline", "www serving");
        browser.await("#slots-change", "be. up");
        assertEquals("true", evaluate("window.same"), "the page was reloaded");
    }

    @Test
    void showsADeadServiceOnceAndKeepsItsNodeHealthy() throws IOException {
        var _ = node.api()
                .createListener(CreateListenerRequest.newBuilder()
                        .setListener(SampleRequests.LISTENER.getListener().toBuilder()
                                .setName("web")
                                .setPort(81))
                        .build());
        var _ = node.api()
                .createListener(CreateListenerRequest.newBuilder()
                        .setListener(SampleRequests.LISTENER.getListener().toBuilder()
                                .setName("web.443")
                                .setPort(443))
                        .build());
        open("/");
        browser.await("#headline", "2 of 2 services serving");
        browser.await("#services", "tcp 10.99.0.10:81,443");
        node.membersAnswer = false;
        browser.await("#headline", "2 of 2 services down");
        browser.await(
                "#problems", "^down\\s+web, www\\s+no healthy members[^\\n]*\\s+be1: [^\\n]*\\s+be2: [^\\n]*\\s*$");
        assertEquals("1", evaluate("document.querySelector('main').innerText.match(/no healthy members/g).length"));
        assertEquals("state good", evaluate("document.querySelector('#nodes .state').className"));
    }

    @Test
    void showsLostNodesWithTheServicesThatTheyDegrade() throws IOException {
        close();
        start(StandaloneNode.ofThree(new Leadership.Leading(1), new TreeMap<>()));
        open("/");
        try (var other = Executors.newSingleThreadScheduledExecutor()) {
            var sequence = new AtomicLong();
            var _ = other.scheduleAtFixedRate(
                    () -> node.hear(StandaloneNode.N2, fromSecond(sequence.incrementAndGet())),
                    0,
                    100,
                    TimeUnit.MILLISECONDS);
            browser.await(
                    "#problems", "the cluster would not survive the loss of n1.*node n3\\s+never seen\\s+degrades www");
            browser.await("#redundancy", "would not survive the loss of n1 or n2");
            assertEquals("1", evaluate("document.querySelector('main').innerText.match(/never seen/g).length"));
        }
    }

    @Test
    void showsForwardingModesAndVipOwners() throws IOException {
        var _ = node.api()
                .apply(ApplyRequest.newBuilder()
                        .setSite(Site.newBuilder()
                                .addSegments(SampleRequests.SEGMENT.getSegment().toBuilder()
                                        .addGateways(Gateway.newBuilder()
                                                .setNode("n1")
                                                .setAddress("10.20.0.251")))
                                .addPools(Pool.newBuilder()
                                        .setName("shop")
                                        .setForwarding(Forwarding.FORWARDING_SOURCE_NAT))
                                .addListeners(Listener.newBuilder()
                                        .setName("cart")
                                        .setPool("shop")
                                        .setVip("10.20.0.50")
                                        .setPort(80)
                                        .setMaxNewConnectionsPerSecond(500)))
                        .build());

        open("/services/cart");
        browser.await("#facts", "tcp 10.20.0.50:80.*ARP/ND, by n1.*source-nat.*500 new connections/s");
        run("await page.click('#facts a');");
        browser.await("#headline", "^n1 ");
        browser.await("#facts", "Owned VIPs\\s+10.20.0.50");
        browser.await("#services", "cart.*source-nat, on n1");
        browser.await("#changes", "n1 owns VIP 10.20.0.50");
    }

    @Test
    void showsTheSharesOfHandshakes() throws IOException {
        close();
        start(StandaloneNode.ofThree(new Leadership.Leading(1), new TreeMap<>()));
        var _ = node.api()
                .apply(ApplyRequest.newBuilder()
                        .setSite(Site.newBuilder()
                                .addSegments(SampleRequests.SEGMENT.getSegment().toBuilder()
                                        .addGateways(Gateway.newBuilder()
                                                .setNode("n1")
                                                .setAddress("10.20.0.250"))))
                        .build());
        var _ = node.api()
                .updatePool(UpdatePoolRequest.newBuilder()
                        .setPool(Pool.newBuilder().setName("web").setForwarding(Forwarding.FORWARDING_SOURCE_NAT))
                        .setUpdateMask(FieldMask.newBuilder().addPaths("forwarding"))
                        .build());
        open("/services/www");
        browser.await("#facts", "Handshakes\\s+too few to judge");
        var shares = new EntryContent.OfHandshakes(new HandshakeReport(new HandshakeCounts(7_000, 2_999, 1), true));
        int listener = node.watch.current().cluster().model().listeners().firstKey();
        try (var other = Executors.newSingleThreadScheduledExecutor()) {
            var sequence = new AtomicLong();
            var _ = other.scheduleAtFixedRate(
                    () -> node.hear(
                            StandaloneNode.N2,
                            fromSecond(sequence.incrementAndGet(), entry(EntryKey.HANDSHAKES, listener, 4, shares))),
                    0,
                    100,
                    TimeUnit.MILLISECONDS);
            browser.await("#facts", "Handshakes\\s+70% at once, 30% after a retry, 1% failed");
            open("/");
            browser.await("#services", "www.*handshakes: 70% at once, 30% after a retry, 1% failed.*\\s70%\\s");
        }
    }

    @Test
    void warnsThatTwoNodesCannotFailOver() throws IOException {
        close();
        start(StandaloneNode.ofTwo());
        open("/");
        browser.await("#problems", "no failover\\s+cluster\\s+two nodes cannot fail over.*--witness");
    }

    @Test
    void showsEachNodesObservation() throws IOException {
        close();
        start(StandaloneNode.ofThree(new Leadership.Leading(1), new TreeMap<>()));
        open("/services/www");
        browser.await("#nodes", "n2\\s+never seen.*n3\\s+never seen.*n1.*leader");
        try (var other = Executors.newSingleThreadScheduledExecutor()) {
            var sequence = new AtomicLong();
            var _ = other.scheduleAtFixedRate(
                    () -> node.hear(StandaloneNode.N2, fromSecond(sequence.incrementAndGet())),
                    0,
                    100,
                    TimeUnit.MILLISECONDS);
            browser.await("#members", "be2\\s+no answer, seen by 1 of 3 nodes.*down n2\\s+up n1\\s+unreachable n3");
            browser.await(
                    "#problems", "degraded.*be2: no answer, seen by 1 of 3 nodes.*nodes n2, n3 are not forwarding");
            other.shutdownNow();
        }
    }

    @Test
    void namesTheNodesWhoseLossTheClusterWouldNotSurvive() throws IOException {
        close();
        start(StandaloneNode.ofThree(new Leadership.Leading(1), new TreeMap<>()));
        open("/");
        browser.await("#redundancy", "redundancy unknown");
        try (var other = Executors.newSingleThreadScheduledExecutor()) {
            var sequence = new AtomicLong();
            var _ = other.scheduleAtFixedRate(
                    () -> node.hear(StandaloneNode.N2, fromSecond(sequence.incrementAndGet())),
                    0,
                    100,
                    TimeUnit.MILLISECONDS);
            browser.await("#redundancy", "would not survive the loss of n1 or n2");
        }
    }

    /** Returns the second node's heartbeat and record: it is healthy and sees the second member down. */
    private GossipMessage fromSecond(long sequence, RecordEntry... more) {
        var report = ReportBuilder.report(node.watch.current(), new MonotonicTime(System.nanoTime()));
        List<RecordEntry> entries = new ArrayList<>(List.of(
                entry(EntryKey.NODE, 0, 1, new EntryContent.OfNode(report)),
                entry(EntryKey.MEMBER, 1, 2, seen(1, Health.UP, "200")),
                entry(EntryKey.MEMBER, 2, 3, seen(2, Health.DOWN, "no answer"))));
        entries.addAll(List.of(more));
        SortedMap<Duration, Duration> bounds = new TreeMap<>();
        bounds.put(INTERVAL, Duration.ZERO);
        var beat = new Heartbeat(
                StandaloneNode.N2,
                1,
                sequence,
                entries.size(),
                Duration.ZERO,
                bounds,
                new TreeMap<>(),
                Duration.ZERO,
                GossipState.PERIOD,
                UnknownBytes.NONE);
        return new GossipMessage(
                List.of(beat),
                List.of(new RecordDelta(StandaloneNode.N2, 1, 0, entries.size(), entries.size(), entries)),
                List.of(),
                List.of());
    }

    private static RecordEntry entry(int kind, int id, long version, EntryContent content) {
        return new RecordEntry(new EntryKey(kind, id), version, content, UnknownBytes.NONE);
    }

    private static EntryContent seen(int member, Health health, String detail) {
        return new EntryContent.OfMember(
                new Observation(
                        StandaloneNode.N2,
                        member,
                        health,
                        Suspicion.NONE,
                        Duration.ZERO,
                        detail,
                        false,
                        OptionalInt.empty(),
                        false),
                INTERVAL);
    }

    @Test
    void showsTrafficWithDashesForWhatAModeLacks() throws IOException {
        var services = new SampleServices(node);
        open("/");
        browser.await("#services", "shop.*2/2\\s+–\\s+1,234\\s+12.3\\s+2 Mbit/s\\s+20 Mbit/s");
        browser.await("#services", "www.*2/2\\s+–\\s+–\\s+–\\s+5 Mbit/s\\s+50 Mbit/s");
        browser.await("#services", "dns.*0/0\\s+–\\s+–\\s+–\\s+0 bit/s\\s+–");
        browser.await("#bits-figure", "in\\s+7 Mbit/s\\s+out\\s+70 Mbit/s");
        assertEquals(
                "Open connections in the last 15 minutes: between 410 and 1,000",
                evaluate("document.querySelector('#connections-chart:has(canvas)').ariaLabel"));
        run(
                "const chart = page.locator('#connections-chart .u-over'); await chart.hover({ position: { x: (await chart.boundingBox()).width - 20, y: 20 } });");
        browser.await("#bits-figure", "at [0-9: -]+\\s+in\\s+1 Mbit/s");
        assertEquals("false", evaluate("document.querySelector('#simulated').checkVisibility()"));

        services.simulated = true;
        open("/services/www");
        run("await page.locator('#simulated').waitFor();");
        browser.await("#connections-figure", "Open connections source NAT\\s+–");
        browser.await("#connections-none", "Only source NAT counts connections");
    }

    @Test
    void showsTheBalanceMethodAndConnectionLimits() throws IOException {
        var _ = new SampleServices(node);
        open("/services/shop");
        browser.await("#facts", "Balance\\s+hash");
        var _ = node.api()
                .updatePool(UpdatePoolRequest.newBuilder()
                        .setPool(Pool.newBuilder()
                                .setName("carts")
                                .setBalance(BalanceMethod.BALANCE_METHOD_LEAST_CONNECTIONS)
                                .setMemberMaxConnections(2000))
                        .setUpdateMask(
                                FieldMask.newBuilder().addPaths("balance").addPaths("member_max_connections"))
                        .build());
        browser.await("#facts", "Balance\\s+least connections\\s+Connection limit\\s+2,000 per member");
        browser.await("#members", "cart10.*1,234\\s+limit 2,000");
    }

    @Test
    void marksTheDataAsStaleWhileTheNodeIsUnreachable() throws IOException {
        open("/");
        browser.await("#headline", "1 of 1 service serving");
        int was = port.listening().getFirst().getPort();
        port.close();
        browser.await("#lost", "^This node is not responding. Open the same page on another node.$");
        assertEquals("Not responding · site", evaluate("document.title"));
        browser.await("#lost-age", "Last updated at [0-9: -]+, \\d+ s ago");
        assertEquals(
                "stale false",
                evaluate("`${document.body.className} ${document.querySelector('#live').checkVisibility()}`"));
        browser.await("#services", "www");
        // Another page must not show the data of this one.
        run("await page.click('#services a.name');");
        browser.await("main", "^Overview / service\\s+Loading …\\s*$");
        serve(node, was);
        browser.await("#headline", "www serving");
        run("await page.locator('#warning').waitFor({ state: 'hidden' });");
        assertEquals("www · serving · site", evaluate("document.title"));
    }

    /** The page gets its own clock, so that a minute passes at once. */
    @Test
    void doesNotPollWhileHiddenAndMarksOldDataOnReturn() throws IOException {
        JsonNode seen = browser.run("""
                const own = await context.browser().newPage();
                await own.clock.install();
                await own.goto('http://127.0.0.1:%d/');
                await own.locator('#live').waitFor({ timeout: 120000 });
                const setHidden = (hidden) => own.evaluate((value) => {
                  Object.defineProperty(document, 'hidden', { value, configurable: true });
                  window.calls = 0;
                  window.fetch = () => new Promise(() => { window.calls++; });
                  document.dispatchEvent(new Event('visibilitychange'));
                }, hidden);
                await setHidden(true);
                await own.clock.runFor(60000);
                const calls = await own.evaluate(() => window.calls);
                const title = await own.title();
                await setHidden(false);
                const warning = await own.locator('#warning').innerText();
                await own.close();
                return { calls, title, warning };
                """.formatted(port.listening().getFirst().getPort()));
        assertEquals(0, seen.get("calls").asInt());
        assertEquals("Paused · site", seen.get("title").asString());
        assertTrue(
                seen.get("warning").asString().startsWith("This page is out of date. Last updated at"), seen::toString);
    }

    @Test
    void reloadsWhenOneScriptFailsToLoad() throws IOException {
        open("/");
        run("""
                await page.route('**/page/format.js', (route) => route.abort(), { times: 1 });
                await page.reload();
                """);
        browser.await("#headline", "1 of 1 service serving");
    }

    /** A browser aborts all requests in flight when the network changes. */
    @Test
    void reloadsWhenAllScriptsFailToLoad() throws IOException {
        open("/");
        run("""
                await page.route('**/page/*', (route) => route.abort());
                await page.reload();
                await page.unroute('**/page/*');
                """);
        browser.await("#headline", "1 of 1 service serving");
    }
}
