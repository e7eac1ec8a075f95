package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.ownership.Ownership;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.consensus.pool.Suspicion;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.core.gossip.state.EntryContent;
import io.quorumlb.node.core.gossip.state.EntryKey;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.Heartbeat;
import io.quorumlb.node.core.gossip.state.RecordDelta;
import io.quorumlb.node.core.gossip.state.RecordEntry;
import io.quorumlb.node.core.gossip.state.UnknownBytes;
import io.quorumlb.node.core.report.ReportBuilder;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.http.HttpEndpoint;
import io.quorumlb.node.json.HostNames;
import io.quorumlb.node.json.JsonGateway;
import io.quorumlb.node.webui.WebUi;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.HoldMemberRequest;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.SetLabelsRequest;
import io.quorumlb.proto.v1.Site;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Renders the web UI in a real browser, for cluster states that the test sets up. */
@Tag("slow")
class WebUiBrowserTest {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    private static final String MARKUP_PATTERN = "<img src=x onerror=alert\\(1\\)>";

    private static final Pattern ALLOWED = Pattern.compile("GET http://127.0.0.1:\\d+/(page/[a-z-]+\\.[a-z]+)?"
            + "|POST http://127.0.0.1:\\d+/quorumlb.v1.ControlService/(List|Get)[A-Za-z]+");

    /** The probe interval of {@link SampleRequests}. */
    private static final Duration INTERVAL = Duration.ofMillis(100);

    /** Lists the texts whose contrast with their background is below 4.5. */
    private static final String PALE = """
            return page.evaluate(() => {
              const channels = (colour) => colour.match(/[0-9.]+/g).map(Number);
              const light = (colour) => channels(colour).slice(0, 3).map((channel) => channel / 255)
                .map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4))
                .reduce((sum, part, index) => sum + part * [0.2126, 0.7152, 0.0722][index], 0);
              const ground = (element) => {
                const own = getComputedStyle(element).backgroundColor;
                return channels(own)[3] === 0 && element.parentElement ? ground(element.parentElement) : own;
              };
              return [...document.querySelectorAll('body *')]
                .filter((element) => element.checkVisibility() && [...element.childNodes].some((node) => node.nodeType === 3 && node.data.trim()))
                .filter((element) => {
                  const [dim, bright] = [light(getComputedStyle(element).color), light(ground(element))].sort((one, other) => one - other);
                  return (bright + 0.05) / (dim + 0.05) < 4.5;
                })
                .map((element) => element.innerText);
            });
            """;

    private static Browser browser;

    private StandaloneNode node;

    @SuppressWarnings("NullAway.Init") // set before each test
    private HttpEndpoint port;

    @BeforeAll
    static void startBrowser() throws IOException {
        Browser.assumeInstalled();
        browser = new Browser();
    }

    @AfterAll
    static void endBrowser() throws IOException {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void openPage() throws IOException {
        open(StandaloneNode.leading());
    }

    /** No test may run foreign scripts, contact another origin or call a write RPC. */
    @AfterEach
    void assertNoForeignRequestsOrErrors() throws IOException {
        JsonNode seen = browser.run(
                "await page.goto('about:blank'); const was = { ...seen }; seen.errors = []; seen.requests = []; return was;");
        close();
        seen.get("requests")
                .forEach(request ->
                        assertTrue(ALLOWED.matcher(request.asString()).matches(), request::asString));
        assertEquals(
                List.of(),
                seen.get("errors")
                        .valueStream()
                        .map(JsonNode::asString)
                        .filter(error -> !error.contains("net::ERR_"))
                        .toList());
    }

    private void close() {
        port.close();
        node.close();
    }

    private void serve(StandaloneNode served, int at) throws IOException {
        node = served;
        port = HttpEndpoint.start(
                new TreeSet<>(List.of(Ipv4Address.parse("127.0.0.1"))),
                at,
                new WebUi(new JsonGateway(
                        node.control.bindService(), new HostNames(new TreeSet<>(), HostNames.UnknownNames.REJECTED))));
    }

    /** Opens the page of a node with a pool of two members. */
    private void open(StandaloneNode served) throws IOException {
        serve(served, 0);
        var _ = node.api().createSegment(SampleRequests.SEGMENT);
        var _ = node.api().createPool(SampleRequests.POOL);
        var _ = node.api().createMember(SampleRequests.member("be1", "10.20.0.2:8080"));
        var _ = node.api().createMember(SampleRequests.member("be2", "10.20.0.3:8080"));
        var _ = node.api().createListener(SampleRequests.LISTENER);
        show();
    }

    private void show() throws IOException {
        var _ = browser.run(
                "await page.setViewportSize({ width: 1100, height: 800 }); await page.goto('http://127.0.0.1:%d/');"
                        .formatted(port.listening().getFirst().getPort()));
    }

    @Test
    void showsMemberFailureAndRecoveryWithoutReload() throws IOException {
        browser.await("#headline", "1 of 1 service serving");
        browser.await("#troubled-none", "All members receive traffic");
        var _ = browser.run("await page.evaluate(() => { window.same = true; });");
        node.silentMember = "10.20.0.2:8080";
        browser.await("#headline", "1 of 1 service degraded");
        browser.await("#services", "degraded.*www.*1/2 members.*be1: silent, seen by 1 of 1 nodes");
        browser.await("#troubled", "web/be1 10.20.0.2:8080.*silent, seen by 1 of 1 nodes\\s+out\\s+down");
        browser.await("#changes", "cluster\\s+pool web: 1 of 2 members eligible be1 down");
        browser.await("#slots-change", "moved 1\\d\\d of 256 slots \\(solid cells\\): be1 down");
        node.membersAnswer = false;
        browser.await("#headline", "1 of 1 service down");
        browser.await("#services", "down.*0/2 members.*client packets are dropped");
        node.silentMember = "";
        node.membersAnswer = true;
        browser.await("#headline", "1 of 1 service serving");
        assertTrue(browser.run("return page.evaluate(() => window.same);").asBoolean(), "the page was reloaded");
    }

    @Test
    void showsForwardingModesAndVipOwners() throws IOException {
        browser.await("#services", "www.*nat");
        assertFalse(
                browser.run("return page.locator('#vips-section').isVisible();").asBoolean());

        var _ = node.commit(new Command.SetFeatureLevel(Ownership.SINCE));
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

        browser.await("#services", "cart.*source-nat, limit 500/s.*on n1");
        browser.await("#vips", "10.20.0.50 cart.*p2\\s+n1");
        browser.await("#changes", "n1 owns VIP 10.20.0.50");
    }

    @Test
    void bidiControlsAreShownAsEscapes() throws IOException {
        var _ = node.api()
                .holdMember(HoldMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .setHeldAs(HeldAs.HELD_AS_DOWN)
                        .setDurationMillis(600_000)
                        .setReason("disk" + Character.toString(0x202e) + "full")
                        .build());
        browser.await("#troubled", "disk.u202efull");
        browser.await("#changes", "disk.u202efull");
    }

    @Test
    void rendersUserInputAsText() throws IOException {
        var _ = node.api()
                .setLabels(SetLabelsRequest.newBuilder()
                        .setKind(ObjectKind.OBJECT_KIND_MEMBER)
                        .setName("web/be1")
                        .putLabels("note", MARKUP)
                        .build());
        var _ = node.api()
                .holdMember(HoldMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .setHeldAs(HeldAs.HELD_AS_DOWN)
                        .setDurationMillis(600_000)
                        .setReason(MARKUP)
                        .build());
        browser.await("#troubled", "note=" + MARKUP_PATTERN + ".*held down for another \\d+ min: " + MARKUP_PATTERN);
        browser.await("#changes", "web/be1: held down until [0-9:]+: " + MARKUP_PATTERN);
        assertEquals(
                0,
                browser.run("return page.locator('img, #content script').count();")
                        .asInt());
    }

    @Test
    void showsEachNodesObservation() throws IOException {
        close();
        open(StandaloneNode.ofThree(new Leadership.Leading(1), new TreeMap<>()));
        browser.await("#nodes", "n1 leader.*n2\\s+never seen.*n3\\s+never seen");
        try (var other = Executors.newSingleThreadScheduledExecutor()) {
            var sequence = new AtomicLong();
            var _ = other.scheduleAtFixedRate(
                    () -> node.hear(StandaloneNode.N2, fromSecond(sequence.incrementAndGet())),
                    0,
                    100,
                    TimeUnit.MILLISECONDS);
            browser.await("#troubled", "Member\\s+Slots\\s+n1\\s+n2\\s+n3");
            browser.await("#troubled", "web/be2.*no answer, seen by 1 of 3 nodes\\s+out\\s+up\\s+down\\s+unreachable");
            browser.await(
                    "#services",
                    "degraded.*1/2 members.*be2: no answer, seen by 1 of 3 nodes.*nodes n2, n3 are not forwarding");
            other.shutdownNow();
        }
    }

    /** Returns the second node's heartbeat and record: it is healthy and sees the second member down. */
    private GossipMessage fromSecond(long sequence) {
        var report = ReportBuilder.report(node.watch.current(), new MonotonicTime(System.nanoTime()));
        List<RecordEntry> entries = List.of(
                entry(EntryKey.NODE, 0, 1, new EntryContent.OfNode(report)),
                entry(EntryKey.MEMBER, 1, 2, seen(1, Health.UP, "200")),
                entry(EntryKey.MEMBER, 2, 3, seen(2, Health.DOWN, "no answer")));
        SortedMap<Duration, Duration> bounds = new TreeMap<>();
        bounds.put(INTERVAL, Duration.ZERO);
        var beat = new Heartbeat(
                StandaloneNode.N2,
                1,
                sequence,
                3,
                Duration.ZERO,
                bounds,
                new TreeMap<>(),
                Duration.ZERO,
                UnknownBytes.NONE);
        return new GossipMessage(
                List.of(beat), List.of(new RecordDelta(StandaloneNode.N2, 1, 0, 3, 3, entries)), List.of(), List.of());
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
                        OptionalInt.empty()),
                INTERVAL);
    }

    @Test
    void recoversAfterTheNodeWasUnreachable() throws IOException {
        browser.await("#headline", "1 of 1 service serving");
        int was = port.listening().getFirst().getPort();
        port.close();
        browser.await("#lost", "This node is not responding");
        browser.await("#lost-age", "Last updated at [0-9: -]+, [3-9] s ago");
        browser.await("#services", "www");
        serve(node, was);
        browser.await("#source", "reported by n1");
        var _ = browser.run("await page.locator('#lost').waitFor({ state: 'hidden' });");
    }

    @Test
    void reloadsWhenOneScriptFailsToLoad() throws IOException {
        var _ = browser.run("""
                await page.route('**/page/format.js', (route) => route.abort(), { times: 1 });
                await page.reload();
                """);
        browser.await("#headline", "1 of 1 service serving");
    }

    /** A browser aborts all requests in flight when the network changes. */
    @Test
    void reloadsWhenAllScriptsFailToLoad() throws IOException {
        var _ = browser.run("""
                await page.route('**/page/*', (route) => route.abort());
                await page.reload();
                await page.unroute('**/page/*');
                """);
        browser.await("#headline", "1 of 1 service serving");
    }

    @Test
    void worksWithTheKeyboardAlone() throws IOException {
        browser.await("#headline", "1 of 1 service serving");
        var _ = browser.run("await page.keyboard.press('Tab'); await page.keyboard.press('Enter');");
        browser.await("#services table", "Pool web\\s+Member\\s+Slots\\s+n1.*be1 10.20.0.2:8080\\s+1\\d\\d\\s+up.*be2");
        // The focus stays in place while the data changes.
        node.silentMember = "10.20.0.2:8080";
        browser.await("#services table", "be1[^b]*silent.*down.*be2");
        assertEquals(
                "SUMMARY",
                browser.run("return page.evaluate(() => document.activeElement.tagName);")
                        .asString());
        var _ = browser.run("await page.keyboard.press('Tab');");
        assertEquals(
                "pool",
                browser.run("return page.evaluate(() => document.activeElement.id);")
                        .asString());
    }

    /** WCAG 2 requires a contrast of 4.5. Both colour schemes are checked. */
    @Test
    void fitsAPhoneScreenWithEnoughContrast() throws IOException {
        String name = "m".repeat(63);
        var member = SampleRequests.member(name, "10.20.0.4:8080").toBuilder();
        member.getMemberBuilder().setStaticMac("02:00:00:00:02:04").putLabels("k".repeat(63), "v".repeat(63));
        var _ = node.api().createMember(member.build());
        node.silentMember = "10.20.0.4:8080";
        browser.await("#troubled", "web/" + name + ".*silent, seen by 1 of 1 nodes");
        for (String scheme : List.of("light", "dark")) {
            var _ = browser.run("""
                    await page.emulateMedia({ colorScheme: '%s' });
                    await page.setViewportSize({ width: 360, height: 740 });
                    for (const summary of await page.locator('details:not([open]) summary').all()) await summary.click();
                    """.formatted(scheme));
            browser.await("#services table", name);
            assertEquals(
                    360,
                    browser.run("return page.evaluate(() => document.scrollingElement.scrollWidth);")
                            .asInt());
            assertEquals("[]", browser.run(PALE).toString());
        }
    }

    @Test
    void doesNotRedrawUnchangedMembers() throws IOException {
        var site = ApplyRequest.newBuilder();
        site.getSiteBuilder()
                .addPools(SampleRequests.POOL.getPool().toBuilder()
                        .setName("many")
                        .setSlots(4096))
                .addListeners(SampleRequests.LISTENER.getListener().toBuilder()
                        .setName("many")
                        .setPort(81)
                        .setPool("many"));
        for (int member = 0; member < 1000; member++) {
            site.getSiteBuilder()
                    .addMembers(Member.newBuilder()
                            .setName("m" + member)
                            .setPool("many")
                            .setSegment("p2")
                            .setAddress("10.20.0.%d:%d".formatted(10 + member % 100, 8000 + member / 100))
                            .setStaticMac("02:00:00:00:02:02"));
        }
        var _ = node.api().apply(site.build());
        browser.await("#services", "1000/1000 members");
        browser.await("#troubled-none", "All members receive traffic");
        var _ = browser.run("await page.click('summary:has-text(\"many\")');");
        browser.await("#services table", "m999");
        browser.await("#source", "^CONVERGED 1/1");
        JsonNode changed = browser.run("""
                return page.evaluate(async () => {
                  const changed = [];
                  new MutationObserver((found) => changed.push(...found.map((one) => `${one.type} ${one.target.id} ${one.target.textContent.slice(0, 80)}`)))
                    .observe(document.body, { subtree: true, childList: true, characterData: true, attributes: true });
                  const looks = () => performance.getEntriesByType('resource').filter((one) => one.name.endsWith('/ListServices')).length;
                  const before = looks();
                  while (looks() < before + 2) await new Promise((resolve) => { setTimeout(resolve, 100); });
                  return changed;
                });
                """);
        assertEquals("[]", changed.toString());
    }
}
