package io.quorumlb.consensus.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WebhookUrlTest {
    @ParameterizedTest
    @CsvSource({
        "https://ops.example, ops.example, 443, /, https://ops.example",
        "HTTP://a_b:81?hunter2, a_b, 81, /?hunter2, http://a_b:81/***",
        "http://me:hunter2@[::1], ::1, 80, /, http://[::1]/***",
        "https://[::1]:8443/hunter2%20@x, ::1, 8443, /hunter2%20@x, https://[::1]:8443/***"
    })
    void parsesAndMasks(String text, String host, int port, String target, String shown) {
        WebhookUrl url = WebhookUrl.parse(text);
        assertEquals(List.of(host, port, target, shown), List.of(url.host(), url.port(), url.target(), url.toString()));
        assertEquals(url, WebhookUrl.parse(url.reveal()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "ftp://h/hunter2",
                "http://h/hunter2\r\nX: y",
                "http://h/hunter2 x",
                "http://me:hunter2/@h",
                "http://me:hunter2%@h",
                "http://h:0/hunter2",
                "http://h:65536",
                "http://h/#hunter2",
                "http://h/***"
            })
    void rejectsWithoutQuoting(String text) {
        assertFalse(assertThrows(IllegalArgumentException.class, () -> WebhookUrl.parse(text))
                .toString()
                .contains("hunter2"));
    }

    @Test
    void aWebhookPrintsNoSecret() {
        String text = TestWebhooks.webhook("ops", "http://me:hunter2@h/hunter2").toString();
        assertFalse(text.contains("hunter2") || text.contains(TestWebhooks.SECRET), text);
    }
}
