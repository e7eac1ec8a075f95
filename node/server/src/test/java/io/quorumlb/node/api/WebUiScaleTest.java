package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Site;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Opens the web UI of a node with 1,000 services, one of which has 3,000 members. It prints the times and asserts the sizes. */
@Tag("long")
class WebUiScaleTest extends WebUiFixture {
    private static final int SERVICES = 1000;
    private static final int POOLS = 100;
    private static final int MEMBERS = 3000;

    /** Returns the time and the response bytes of three refreshes, and the number of changes to the document, apart from the times. */
    private static final String REFRESHES = """
            await page.evaluate(() => performance.setResourceTimingBufferSize(10000));
            await page.waitForRequest('**/SearchServices');
            await page.evaluate((selector) => {
              window.changes = 0;
              new MutationObserver((found) => { window.changes += found.filter(({ target }) => !target.parentElement?.matches('.time')).length; })
                .observe(document.querySelector(selector), { subtree: true, childList: true, characterData: true, attributes: true });
            }, table);
            for (const _ of [1, 2, 3, 4]) await page.waitForRequest('**/SearchServices');
            return page.evaluate(() => {
              const calls = performance.getEntriesByType('resource').filter(({ name }) => name.includes('ControlService'));
              const starts = calls.filter(({ name }) => name.endsWith('/SearchServices')).map(({ startTime }) => startTime).slice(-4);
              const refreshes = starts.slice(0, 3).map((start, index) => calls.filter(({ startTime }) => startTime >= start && startTime < starts[index + 1]));
              return {
                millis: refreshes.map((own, index) => Math.round(Math.max(...own.map(({ responseEnd }) => responseEnd)) - starts[index])),
                bytes: refreshes.map((own) => own.reduce((sum, { encodedBodySize }) => sum + encodedBodySize, 0)),
                changes: window.changes,
              };
            });
            """;

    @Test
    void aRefreshCostsOnePageAndRedrawsNothingUnchanged() throws IOException {
        var _ = node.api().apply(ApplyRequest.newBuilder().setSite(site()).build());
        open("/");
        browser.await("#headline", "1,001 of 1,001 services serving");
        measure("/", "#services");
        browser.await("#services .pager", "1–25 of 1,001");
        run("await page.click('#services .pager a:text(\"Last\")');");
        awaitRows("#services", "www");
        run("await page.fill('#search', '10.20.0.109:8029');");
        awaitRows("#services", "s0");

        measure("/services/s0", "#members");
        browser.await("#members .pager", "1–50 of 3,000");
        run("await page.click('#members .pager a:text(\"Next\")');");
        browser.await("#members tbody", "^m50\\s");
        run("await page.fill('#member', 'm2999');");
        awaitRows("#members", "m2999");
    }

    private void measure(String path, String table) throws IOException {
        open(path);
        browser.await(table + " tbody", "serving");
        String first = evaluate("Math.round(performance.now())");
        browser.await("#detail", "^CONVERGED 1/1");
        JsonNode refreshes = browser.run("const table = '%s';".formatted(table) + REFRESHES);
        System.out.printf("%s: first table after %s ms; refreshes %s%n", path, first, refreshes);
        assertEquals(0, refreshes.get("changes").asInt());
        assertEquals(3, refreshes.get("bytes").size());
        refreshes.get("bytes").forEach(bytes -> assertTrue(bytes.asInt() < 150_000, refreshes::toString));
    }

    /** The first service has the large pool to itself. */
    private static Site site() {
        var site = Site.newBuilder();
        var pool = SampleRequests.POOL.getPool().toBuilder().clearId();
        pool.getMonitorBuilder().setIntervalMillis(5000).setTimeoutMillis(5000);
        for (int index = 0; index < POOLS; index++) {
            site.addPools(pool.setName("p" + index).setSlots(index == 0 ? 4096 : 256));
        }
        for (int index = 0; index < MEMBERS; index++) {
            site.addMembers(member("m" + index, 0, "10.20.0.%d:%d".formatted(10 + index % 100, 8000 + index / 100)));
        }
        for (int index = 1; index < POOLS; index++) {
            site.addMembers(member("only", index, "10.20.0.%d:9000".formatted(110 + index)));
        }
        for (int index = 0; index < SERVICES; index++) {
            site.addListeners(Listener.newBuilder()
                    .setName("s" + index)
                    .setPool("p" + (index == 0 ? 0 : 1 + index % (POOLS - 1)))
                    .setVip("10.98.%d.%d".formatted(index / 250, 1 + index % 250))
                    .setPort(80)
                    .setMemberPort(index == 0 ? 0 : 10_000 + index)
                    .putLabels("team", "t" + index % 20));
        }
        return site.build();
    }

    private static Member.Builder member(String name, int pool, String address) {
        return Member.newBuilder()
                .setName(name)
                .setPool("p" + pool)
                .setSegment("p2")
                .setAddress(address)
                .setStaticMac("02:00:00:00:02:02");
    }
}
