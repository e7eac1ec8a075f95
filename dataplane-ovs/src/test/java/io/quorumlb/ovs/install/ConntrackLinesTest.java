package io.quorumlb.ovs.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlb.linux.conntrack.ConntrackEntry.TcpState;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.StoredEntry;
import io.quorumlb.testing.Captures;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConntrackLinesTest {
    private static final String CAPTURE = "conntrack-3.1.txt";
    private static final List<String> LINES = Captures.lines(CAPTURE);
    private static final String TCP = LINES.getFirst();

    @Test
    void capturedEntriesOfBothFamiliesAreParsed() {
        assertEquals(
                Optional.of(new StoredEntry(
                        new ConnectionEntry(
                                Protocol.TCP,
                                IpAddress.parse("10.9.0.51"),
                                40_120,
                                IpAddress.parse("10.1.0.100"),
                                80,
                                ConnectionEntry.ESTABLISHED | 72,
                                0xfedc_8a98_7654_324cL,
                                0x8000_003c_0007_0001L),
                        86_399)),
                ConntrackLines.parseStored(TCP));
        assertEquals(
                Optional.of(new StoredEntry(
                        new ConnectionEntry(
                                Protocol.UDP,
                                IpAddress.parse("fd00:9::51"),
                                40_118,
                                IpAddress.parse("fd00:1::100"),
                                80,
                                ConnectionEntry.ESTABLISHED | 72,
                                0xfedc_8a98_7654_324bL,
                                0x8000_003b_0007_0001L),
                        59)),
                ConntrackLines.parseStored(LINES.get(1)));
    }

    @ParameterizedTest
    @CsvSource({"899, ESTABLISHED", "64, CLOSED"})
    void timeoutTellsAHalfClosedConnectionFromAClosedOne(int seconds, TcpState state) {
        String line = TCP.replace("ESTABLISHED", "TIME_WAIT").replace("timeout=86399", "timeout=" + seconds);
        assertEquals(state, ConntrackLines.parse(1, line).orElseThrow().tcp());
    }

    @ParameterizedTest
    @CsvSource({"0x500070001, 0, 5", "0x8000003c00070001, 0, -2147483588", "0x30000000500070001, 3, 5"})
    void labelsHaveNoLeadingZeros(String label, long high, int detail) {
        ConnectionEntry entry = ConntrackLines.parseStored(TCP.replaceFirst("0x\\w+", label))
                .orElseThrow()
                .entry();
        assertEquals(
                List.of(high, 1, 7, detail),
                List.of(entry.labelHigh(), entry.listener(), entry.pool(), entry.detail()));
    }

    @Test
    void countersAndUnknownFieldsAreIgnored() {
        String extended = TCP.replace("),", ",packets=3,bytes=180),").replace(",zone=", ",future=(a=1),zone=");
        assertEquals(ConntrackLines.parseStored(TCP), ConntrackLines.parseStored(extended));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ^tcp                 | icmp
            ,labels=\\w+         | ''
            reply=\\(src=[\\d.]+ | reply=(src=10.1.0.21
            10.9.0.51            | ::ffff:10.9.0.51
            """)
    void foreignAndForgedEntriesAreSkipped(String pattern, String replacement) {
        assertEquals(Optional.empty(), ConntrackLines.parseStored(TCP.replaceAll(pattern, replacement)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            40120          | 65536
            40120          | +1
            mark=\\d+      | mark=4294967296
            labels=0x      | labels=0x1
            labels=0x\\w+  | labels=0x
            ,timeout=\\d+  | ''
            10.1.0.100     | fd00::1
            ,reply=.*      | ''
            """)
    void malformedLinesAreRejected(String pattern, String replacement) {
        assertThrows(
                IllegalArgumentException.class, () -> ConntrackLines.parseStored(TCP.replaceAll(pattern, replacement)));
    }

    @Test
    void overlongLineIsRejected() {
        assertThrows(
                IllegalArgumentException.class,
                () -> ConntrackLines.parseStored(TCP + ",x".repeat(ConntrackLines.LINE_MAX)));
    }
}
