package io.quorumlb.ovs.unixctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LongOutputTest {
    private final List<String> lines = new ArrayList<>();
    private final LongOutput output = new LongOutput(lines::add);

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 1000})
    void splitsTheResultIntoLinesWhereverAReadEnds(int bytesPerRead) throws UnixControlException {
        accept("{\"id\":1,\"error\":null,\"result\":\"a=(b,c):{d}\\n\\\"e\\\\n\\nlast\"}", bytesPerRead);

        assertEquals(List.of("a=(b,c):{d}", "\"e\\n", "last"), lines);
    }

    @Test
    void errorIsARejection() {
        var rejected = assertThrows(
                UnixControlException.class,
                () -> accept("{\"result\":null,\"error\":\"no such\\nzone\\n\",\"id\":1}", 5));

        assertTrue(rejected.rejected());
        assertEquals("no such zone", rejected.getMessage());
    }

    @Test
    void endlessLineIsNotBuffered() {
        assertThrows(UnixControlException.class, () -> accept("{\"result\":\"" + "x".repeat(5000), 1000));
    }

    private void accept(String response, int bytesPerRead) throws UnixControlException {
        byte[] bytes = response.getBytes(StandardCharsets.US_ASCII);
        for (int at = 0; at < bytes.length; at += bytesPerRead) {
            output.accept(ByteBuffer.wrap(bytes, at, Math.min(bytesPerRead, bytes.length - at)));
        }
    }
}
