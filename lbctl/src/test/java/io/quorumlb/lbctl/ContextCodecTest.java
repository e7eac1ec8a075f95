package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.context.ConnectionSettings;
import io.quorumlb.lbctl.context.ContextCodec;
import io.quorumlb.lbctl.context.Contexts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class ContextCodecTest {
    private static final Contexts TWO = new Contexts(
            Optional.of("site"),
            new TreeMap<>(Map.of(
                    "site",
                    new ConnectionSettings(new TreeMap<>(Map.of(
                            "endpoints", "https://127.0.0.1:7403,[::1]:7403", "tls-ca", "/etc/with space/ca.crt"))),
                    "other.lab",
                    new ConnectionSettings(new TreeMap<>(Map.of("endpoints", "10.0.0.1:7403"))))));

    @Test
    void contextsRoundTrip() {
        assertEquals(TWO, ContextCodec.parse(ContextCodec.write(TWO)));
        assertEquals(Contexts.none(), ContextCodec.parse(ContextCodec.write(Contexts.none())));
        assertEquals(Contexts.none(), ContextCodec.parse(""));
    }

    @Test
    void commentsQuotesAndIndentationDoNotChangeValues() {
        assertEquals(TWO, ContextCodec.parse("""
                ---
                current: 'site'  # production
                contexts: # all of them
                    "site":
                        endpoints: https://127.0.0.1:7403,[::1]:7403 # both
                        tls-ca: '/etc/with space/ca.crt'
                    other.lab:
                        endpoints: "10.0.0.1:7403" # "quoted"
                """));
    }

    @Test
    void bracketedAddressNeedsNoQuotes() {
        assertEquals(
                Optional.of("[::1]:7403"),
                ContextCodec.parse("contexts:\n  a:\n    endpoints: [::1]:7403")
                        .get("a")
                        .get("endpoints"));
    }

    @Test
    void outputIsValidYaml() {
        assertEquals(
                Map.of(
                        "current",
                        "site",
                        "contexts",
                        Map.of(
                                "site",
                                Map.of(
                                        "endpoints",
                                        "https://127.0.0.1:7403,[::1]:7403",
                                        "tls-ca",
                                        "/etc/with space/ca.crt"),
                                "other.lab",
                                Map.of("endpoints", "10.0.0.1:7403"))),
                new Load(LoadSettings.builder().build()).loadFromString(ContextCodec.write(TWO)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "current: a| current: context 'a' does not exist",
                "contexts:;  a:;    nope: 1| line 3: 'nope' is not one of endpoints",
                "contexts:;  a:;    endpoints:| line 3: endpoints needs a single value",
                "contexts:;  a:;    endpoints: x;    endpoints: y| line 4: duplicate key 'endpoints'",
                "contexts:;  a:;  a:| line 3: duplicate key 'a'",
                "contexts:;   a:;  b:| line 3: the indentation does not match",
                "contexts:;\ta:| line 2: indent with spaces",
                "~~a:| line 1: 'a' is not one of current, contexts",
                "~~~~endpoints: x| line 1: 'endpoints' is not one of current",
                "contexts:;  a:;    endpoints: \"x| line 3: the string that begins here has no closing quote",
                "what| line 1: expected 'NAME: VALUE'",
                "contexts:;---;contexts:| line 3: a second document"
            })
    void aWrongLineIsNamed(String text, String part) {
        String message = String.valueOf(assertThrows(
                        IllegalArgumentException.class,
                        () -> ContextCodec.parse(text.replace(';', '\n').replace('~', ' ')))
                .getMessage());
        assertTrue(message.startsWith(part), message);
    }

    @Test
    void arbitraryInputIsParsedOrRejected() {
        String good = ContextCodec.write(TWO);
        Random random = new Random(5);
        for (int i = 0; i < 5_000; i++) {
            var bent = new StringBuilder(good);
            for (int change = random.nextInt(3); change >= 0; change--) {
                int at = random.nextInt(bent.length());
                if (random.nextBoolean()) {
                    bent.setCharAt(at, (char) random.nextInt(256));
                } else {
                    bent.deleteCharAt(at);
                }
            }
            try {
                Contexts read = ContextCodec.parse(bent.toString());
                assertEquals(read, ContextCodec.parse(ContextCodec.write(read)));
            } catch (IllegalArgumentException e) {
                assertTrue(
                        List.of("line", "curr")
                                .contains(String.valueOf(e.getMessage()).substring(0, 4)),
                        e::toString);
            }
        }
    }
}
