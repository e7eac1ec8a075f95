package io.quorumlb.node.webui;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.http.HttpEndpoint;
import io.quorumlb.node.http.Response;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebUiTest {
    private static final String OTHERS = "others";
    private static final Pattern REFERENCE = Pattern.compile("(?:src|href)=\"([^\"]*)\"");

    private final HttpEndpoint port = HttpEndpoint.start(
            new TreeSet<>(List.of(Ipv4Address.parse("127.0.0.1"))),
            0,
            new WebUi(_ -> Response.of(404, "text/plain", OTHERS.getBytes(StandardCharsets.UTF_8))));
    private final HttpClient client = HttpClient.newHttpClient();

    WebUiTest() throws IOException {
        // Only the field initializers throw.
    }

    @AfterEach
    void close() {
        client.close();
        port.close();
    }

    private HttpResponse<String> send(String method, String path) throws IOException, InterruptedException {
        URI address = URI.create(
                "http://127.0.0.1:%d%s".formatted(port.listening().getFirst().getPort(), path));
        return client.send(
                HttpRequest.newBuilder(address)
                        .method(method, BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void contentSecurityPolicyAllowsOnlyOwnResources() throws Exception {
        HttpResponse<String> page = send("GET", "/");
        assertEquals(200, page.statusCode());
        assertEquals(
                "text/html; charset=utf-8",
                page.headers().firstValue("Content-Type").orElseThrow());
        String policy = page.headers().firstValue("Content-Security-Policy").orElseThrow();
        assertTrue(policy.startsWith("default-src 'none'; "), policy);
        assertTrue(policy.contains("frame-ancestors 'none'"), policy);
        assertTrue(!policy.contains("unsafe") && !policy.contains("data:") && !policy.contains("http"), policy);
        assertEquals(
                "nosniff", page.headers().firstValue("X-Content-Type-Options").orElseThrow());
        assertEquals("no-referrer", page.headers().firstValue("Referrer-Policy").orElseThrow());
        assertEquals("DENY", page.headers().firstValue("X-Frame-Options").orElseThrow());
    }

    @Test
    void referencedFilesExist() throws Exception {
        List<String> references = REFERENCE
                .matcher(send("GET", "/").body())
                .results()
                .map(found -> found.group(1))
                .toList();
        assertEquals(6, references.size(), references::toString);
        for (String reference : references) {
            HttpResponse<String> file = send("GET", reference);
            assertEquals(200, file.statusCode(), reference);
            assertEquals(policyOf(send("GET", "/")), policyOf(file), reference);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/?q=web", "/services/www", "/services/a.b_C-1/", "/nodes/n1?sort=name"})
    void everyPageHasTheSameDocument(String path) throws Exception {
        assertEquals(send("GET", "/").body(), send("GET", path).body());
    }

    @Test
    void servesTheChartLibraryFromItsJar() throws Exception {
        assertTrue(send("GET", "/page/uplot.js").body().contains("export { uPlot as default }"));
    }

    private static String policyOf(HttpResponse<String> answer) {
        return answer.headers().firstValue("Content-Security-Policy").orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/page/",
                "/page/none.js",
                "/page/../page.js",
                "/page/BrowserPage.class",
                "/page/%2e%2e/page.css",
                "/pages",
                "/services/www/members"
            })
    void otherPathsAreNotServed(String path) throws Exception {
        assertEquals(OTHERS, send("GET", path).body());
    }

    @Test
    void postRequestsGoToTheNextHandler() throws Exception {
        assertEquals(OTHERS, send("POST", "/").body());
        assertEquals("", send("HEAD", "/").body());
    }
}
