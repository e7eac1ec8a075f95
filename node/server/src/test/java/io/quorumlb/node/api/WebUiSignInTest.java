package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.node.access.AccessSettings;
import io.quorumlb.node.access.TestCa;
import io.quorumlb.proto.v1.AuditRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Signs in to the web UI with a real browser. */
@Tag("slow")
class WebUiSignInTest {
    private static final String TOKEN = "look";
    private static final String TENANT_TOKEN = "sell";
    private static final String SHOWN = "No services yet";

    @TempDir
    private Path directory;

    private TestCa ca;
    private SecuredNode node;
    private String origin;

    @BeforeEach
    void start() throws IOException, GeneralSecurityException {
        Browser.requireInstalled();
        ca = new TestCa(directory, "ca").issue("node", "CN=n1").issue("viewer", "CN=vera, OU=quorumlb-viewer");
        Path tokens = Files.writeString(
                directory.resolve("tokens"),
                "phone viewer %s\nsales tenant %s team=sales\n".formatted(digest(TOKEN), digest(TENANT_TOKEN)));
        node = new SecuredNode(new AccessSettings.Secured(
                ca.certificate("node"), ca.key("node"), ca.certificate("ca"), Optional.of(tokens)));
        origin = "https://127.0.0.1:" + node.jsonPort();
    }

    private static String digest(String token) throws GeneralSecurityException {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
    }

    @AfterEach
    void stop() {
        if (node != null) {
            node.close();
        }
    }

    private void type(Browser browser, String token) throws IOException {
        var _ = browser.run("await page.fill('#token', '%s'); await page.keyboard.press('Enter');".formatted(token));
    }

    @Test
    void promptsForATokenAndKeepsItOnlyInTheTab() throws IOException {
        try (var browser = new Browser()) {
            var _ = browser.run("await page.goto('%s/');".formatted(origin));
            browser.await("#headline", "Authentication required");
            browser.await("#sign-in-error", "neither a client certificate nor a token");
            assertEquals(
                    List.of("GetClusterStatus"),
                    node.refused().stream().map(AuditRecord::getMethod).toList());
            type(browser, "guess");
            browser.await("#sign-in-error", "token is not known");
            type(browser, TOKEN);
            browser.await("#headline", SHOWN);
            var _ = browser.run("await page.reload();");
            browser.await("#headline", SHOWN);
            assertEquals(
                    "Authentication required",
                    browser.run("""
                            const other = await context.newPage();
                            await other.goto('%s/');
                            await other.waitForSelector('#token');
                            return other.locator('#headline').innerText();
                            """.formatted(origin)).asString());
            var _ = browser.run("await page.click('#sign-out');");
            browser.await("#headline", "Authentication required");
            assertEquals(
                    0,
                    browser.run(
                                    "return page.evaluate(() => sessionStorage.length + localStorage.length + document.cookie.length);")
                            .asInt());
        }
    }

    @Test
    void aTenantReachesADeepLinkAndSeesOnlyItsOwnTraffic() throws IOException {
        SampleServices.createWww(node.inner);
        var _ = new SampleServices(node.inner);
        try (var browser = new Browser()) {
            var _ = browser.run("await page.goto('%s/services/shop?member=cart10');".formatted(origin));
            browser.await("#headline", "Authentication required");
            type(browser, TENANT_TOKEN);
            browser.await("#headline", "shop serving");
            browser.await("#members-section", "1 member matches.*cart10.*1,234");
            var _ = browser.run("await page.click('#breadcrumb a');");
            browser.await("#services", "www.*2/2\\s+–\\s+–\\s+–\\s+–");
            browser.await(
                    "#traffic-section", "only the traffic of services with the labels team=sales.*in\\s+2 Mbit/s");
            var _ = browser.run("await page.click('#services a[href$=www]');");
            browser.await("#headline", "www serving");
            browser.await("#bits-figure", "in\\s+–\\s+out\\s+–");
            browser.await("#members", "be1.*\\d\\s+–\\s+–\\s+–\\s+–\\s+be2");
            assertEquals(
                    List.of("GetClusterStatus"),
                    node.refused().stream().map(AuditRecord::getMethod).toList());
        }
    }

    @Test
    void acceptsAClientCertificate() throws IOException {
        try (var browser = new Browser(
                "--certificate", ca.certificate("viewer").toString(),
                "--key", ca.key("viewer").toString(),
                "--origin", origin)) {
            var _ = browser.run("await page.goto('%s/');".formatted(origin));
            browser.await("#headline", SHOWN);
        }
    }
}
