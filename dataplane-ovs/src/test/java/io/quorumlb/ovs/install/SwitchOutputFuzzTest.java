package io.quorumlb.ovs.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.pipeline.counter.TrackedConnections;
import io.quorumlb.ovs.pipeline.trace.TraceReader;
import io.quorumlb.testing.Captures;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The parsers of the text that the switch's control socket returns. Only a conntrack line can be rejected. */
class SwitchOutputFuzzTest extends FuzzTarget {
    private static final String DATAPATHS = """
            netdev@ovs-netdev: hit:0 missed:0
              br0:
                br0 65534/1: (tap)
                p1 1/2: (afxdp: n_rxq=1)
            """;

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(
                FuzzCase.ofText(
                                "dump-conntrack",
                                () -> Captures.lines("conntrack-3.1.txt"),
                                line -> FuzzCase.present(ConntrackLines.parseStored(line)))
                        .rejecting(IllegalArgumentException.class)
                        .checking(stored -> {
                            ConnectionEntry entry = stored.entry();
                            assertEquals(entry.client().family(), entry.vip().family());
                            assertTrue(stored.secondsLeft() >= 0 && entry.listener() != 0);
                        }),
                FuzzCase.of(
                                "trace",
                                SwitchOutputFuzzTest::traces,
                                trace -> TraceReader.read(new String(trace, StandardCharsets.UTF_8)))
                        // Each line, even an empty one, gets five matchers.
                        .allocating(trace -> (128 << 10) + 1_500L * trace.length),
                FuzzCase.ofText(
                                "ct-get-limits",
                                () -> List.of("default limit=0\nzone=65500,limit=32768,count=12\n"),
                                output -> TrackedConnections.parse(new ConntrackZones.Unconfigured(), output))
                        .checking(counts ->
                                counts.usage().ifPresent(usage -> assertTrue(Double.isFinite(usage.fullest())))),
                FuzzCase.ofText("dpif-show", () -> List.of(DATAPATHS), output -> BridgeTypes.parse(output, "br0"))
                        .allocating(output -> (128 << 10) + 1_000L * output.length));
    }

    private static List<byte[]> traces() throws IOException {
        List<byte[]> traces = new ArrayList<>();
        for (Path file : files(Repository.path("dataplane-ovs/src/test/resources/traces"))) {
            traces.add(Files.readAllBytes(file));
        }
        return traces;
    }
}
