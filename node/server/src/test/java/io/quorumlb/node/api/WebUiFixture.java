package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.http.HttpEndpoint;
import io.quorumlb.node.json.HostNames;
import io.quorumlb.node.json.JsonGateway;
import io.quorumlb.node.webui.WebUi;
import java.io.IOException;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import tools.jackson.databind.JsonNode;

/** A real browser, and a node with the service www that serves the web UI to it. */
@Tag("slow")
abstract class WebUiFixture {
    private static final Pattern ALLOWED =
            Pattern.compile("GET http://127.0.0.1:\\d+/(page/[a-z-]+\\.[a-z]+|(services|nodes)/.+|\\?.*)?"
                    + "|POST http://127.0.0.1:\\d+/quorumlb.v1.ControlService/(List|Get|Search)[A-Za-z]+");

    @SuppressWarnings("NullAway.Init") // set before all tests
    static Browser browser;

    @SuppressWarnings("NullAway.Init") // set before each test
    StandaloneNode node;

    @SuppressWarnings("NullAway.Init") // set before each test
    HttpEndpoint port;

    @BeforeAll
    static void startBrowser() throws IOException {
        Browser.requireInstalled();
        browser = new Browser();
    }

    @AfterAll
    static void endBrowser() throws IOException {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void startNode() throws IOException {
        start(StandaloneNode.leading());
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
                        .filter(error -> !error.startsWith("Failed to load resource"))
                        .toList());
    }

    void close() {
        port.close();
        node.close();
    }

    void serve(StandaloneNode served, int at) throws IOException {
        node = served;
        port = HttpEndpoint.start(
                new TreeSet<>(List.of(Ipv4Address.parse("127.0.0.1"))),
                at,
                new WebUi(new JsonGateway(
                        node.control.bindService(), new HostNames(new TreeSet<>(), HostNames.UnknownNames.REJECTED))));
    }

    void start(StandaloneNode served) throws IOException {
        serve(served, 0);
        node.timestamps = true;
        SampleServices.createWww(node);
    }

    /** Loads a URL of the web UI in a desktop-sized window. */
    void open(String path) throws IOException {
        run("await page.setViewportSize({ width: 1280, height: 800 }); await page.goto('http://127.0.0.1:%d%s');"
                .formatted(port.listening().getFirst().getPort(), path));
    }

    static void run(String script) throws IOException {
        var _ = browser.run(script);
    }

    /** Returns the value of a JavaScript expression in the page. */
    static String evaluate(String expression) throws IOException {
        return browser.run("return String(await page.evaluate(() => %s));".formatted(expression))
                .asString();
    }

    /** Waits until a table has exactly these rows, by the names in their first column. */
    static void awaitRows(String table, String... names) throws IOException {
        run("""
                const names = (table) => [...document.querySelectorAll(`${table} tbody .name`)].map((name) => name.textContent).join();
                for (let tries = 1; await page.evaluate(names, '%1$s') !== '%2$s'; tries++) {
                  if (tries === 1200) throw new Error('the rows are ' + await page.evaluate(names, '%1$s'));
                  await page.waitForTimeout(100);
                }
                """.formatted(table, String.join(",", names)));
    }
}
