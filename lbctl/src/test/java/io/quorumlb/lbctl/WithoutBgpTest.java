package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.GetClusterStatusResponse;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster without BGP prints nothing about routes. */
class WithoutBgpTest {
    private static final Pattern ROUTING = Pattern.compile("(?i)route|announc|withdraw|bgp|bird");

    @ParameterizedTest
    @ValueSource(strings = {"cluster status", "cluster status -o wide", "node list", "node list -o wide"})
    void nodeTableShowsForwarding(String command) {
        GetClusterStatusResponse.Builder status = Samples.converged().toBuilder();
        status.getNodesBuilderList()
                .forEach(node -> node.getReportBuilder().getRoutesBuilder().setWithoutBgp(true));
        status.getNodesBuilder(1).getReportBuilder().setAnnounced(false).setNotAnnouncedReason("out of service");
        status.getNodesBuilder(2).getReportBuilder().setAnnounced(false).clearPools();

        try (var node = new FakeNode()) {
            String out = CommandResult.at(node.answers("GetClusterStatus", status.build()), command)
                    .out();

            assertTrue(
                    out.matches("(?s).*FORWARDING.*\\nn1 [^\\n]*  ready.*\\nn2 [^\\n]*not ready.*\\nn3 [^\\n]*idle.*"),
                    out);
            assertFalse(ROUTING.matcher(out).find(), out);
        }
    }
}
