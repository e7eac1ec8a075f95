package io.quorumlb.linux.datapath;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlb.linux.LinuxException;
import java.lang.foreign.MemorySegment;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Parses responses recorded from Linux 6.1 with an Open vSwitch 3.1.0 datapath. */
class KernelDatapathTest {
    private static final String HEADER =
            "00000000" + "1e00" + "0000" + "01000000" + "00000000" + "03020000" + "02000000";
    private static final String NAME = "0f000100" + "6f76732d73797374656d0000";
    private static final String FEATURES = "08000500" + "09000000";
    private static final String RECEIVER = "08000800" + "53dc5b96";

    private static boolean unheard(String... parts) throws LinuxException {
        return KernelDatapath.lacksUpcallHandlers(
                MemorySegment.ofArray(HexFormat.of().parseHex(HEADER + String.join("", parts))));
    }

    @Test
    void switchWithoutAnUpcallHandlerIsDetected() throws LinuxException {
        assertEquals(true, unheard(NAME, FEATURES));
        assertEquals(false, unheard(NAME, FEATURES, RECEIVER));
    }

    @Test
    void perPortUpcallHandlersAreDetected() throws LinuxException {
        assertEquals(false, unheard(NAME, "08000500" + "03000000"));
    }

    @Test
    void malformedResponseIsRejected() {
        assertThrows(LinuxException.class, () -> unheard(NAME));
        assertThrows(LinuxException.class, () -> unheard(NAME, "06000500" + "09000000"));
    }

    @ParameterizedTest
    @CsvSource({
        "6.1.0-50-amd64, true",
        "6.12.57, true",
        "7.3.0-fc, true",
        "6.0.9, false",
        "5.15.0-91-generic, false",
        "'', false"
    })
    void kernelsReportUpcallHandlersSinceVersion61(String release, boolean tells) {
        assertEquals(tells, KernelDatapath.reportsUpcallHandlers(release));
    }

    @Test
    void localHostHasNoMissingUpcallHandlers() throws LinuxException {
        assertEquals(false, KernelDatapath.lacksUpcallHandlers());
    }
}
