package io.quorumlb.node.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Host and Origin checks on a node named n1.site, without TLS. */
class HostNamesTest {
    private GatewayFixture gateway;

    @BeforeEach
    void start() throws IOException {
        gateway = new GatewayFixture();
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    private String call(String host, String origin) throws IOException {
        String headers = "POST %sListPools HTTP/1.1\r\nHost: %s\r\nConnection: close\r\nContent-Length: 0\r\n%s\r\n"
                .formatted(GatewayFixture.SERVICE, host, origin.isEmpty() ? "" : "Origin: " + origin + "\r\n");
        return gateway.raw(headers.getBytes(StandardCharsets.US_ASCII));
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:7403, ''",
        "[::1]:7403, ''",
        "LocalHost, ''",
        "n1.site:7403, ''",
        "n1.site:7403, http://n1.site:7403",
    })
    void configuredHostNameIsAccepted(String host, String origin) throws IOException {
        String answer = call(host, origin);
        assertTrue(answer.startsWith("HTTP/1.1 200"), answer);
    }

    @ParameterizedTest
    @CsvSource({
        // A name of the page's owner that leads to 127.0.0.1.
        "page.example:7403, http://page.example:7403",
        "page.example:7403, ''",
        "127.0.0.1.page.example, ''",
        "127.0.0.1:7403, http://page.example",
        "127.0.0.1:7403, null",
        "localhost:7403, http://localhost:3000",
    })
    void foreignHostNameIsRejected(String host, String origin) throws IOException {
        String answer = call(host, origin);
        assertTrue(answer.startsWith("HTTP/1.1 403"), answer);
    }

    @Test
    void rejectionNamesTheRemedy() throws IOException {
        String answer = call("lb.example", "");
        assertEquals(true, answer.contains("add the name to hostNames"), answer);
    }
}
