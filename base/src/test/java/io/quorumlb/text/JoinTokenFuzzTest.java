package io.quorumlb.text;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A token is normalised or rejected, and only unmodified join data decrypts. */
class JoinTokenFuzzTest extends FuzzTarget {
    private static final JoinToken TOKEN = new JoinToken("234567-89ABCD-EFGHJK-LMNPQR");
    private static final byte[] OFFER = "the offer".getBytes(StandardCharsets.UTF_8);

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(
                FuzzCase.ofText(
                                "token",
                                () -> List.of(TOKEN.toString(), " stuvwx yz2345 6789ab cdefgh\n"),
                                JoinToken::new)
                        .rejecting(IllegalArgumentException.class)
                        .checking(token -> {
                            assertTrue(token.toString().matches("([2-9A-HJ-NP-Z]{6}-){3}[2-9A-HJ-NP-Z]{6}"));
                            assertEquals(token, new JoinToken(token.toString()));
                        }),
                FuzzCase.of("ciphertext", () -> List.of(TOKEN.encrypt(OFFER)), TOKEN::decrypt)
                        .rejecting(IllegalArgumentException.class)
                        .checking(content -> assertArrayEquals(OFFER, content)),
                FuzzCase.of("content", () -> List.of(OFFER), content -> {
                    assertArrayEquals(content, TOKEN.decrypt(TOKEN.encrypt(content)));
                    return content;
                }));
    }
}
