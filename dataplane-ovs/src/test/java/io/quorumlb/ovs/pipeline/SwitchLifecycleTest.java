package io.quorumlb.ovs.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.DualStackLab;
import io.quorumlb.testing.Namespace;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fingerprints, tampers with and restarts a switch while it forwards real packets. */
@Tag("slow")
public class SwitchLifecycleTest {
    private static final int TRIES = 10;
    private static final MacAddress ANY = new MacAddress(0x0200_0000_0001L);

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static DualStackLab lab;

    @BeforeAll
    static void start() {
        lab = new DualStackLab(directory);
    }

    @AfterAll
    static void stop() {
        if (lab != null) {
            lab.close();
        }
    }

    private static FlowDelta missing(OvsDatapath node) throws Exception {
        SwitchSnapshot held = node.readBack();
        SwitchIntent intent = DualStackFixture.intent();
        return FlowDelta.between(held.ownFlows(), Pipeline.flows(intent))
                .withGroups(held.groups(), SlotFunctions.groups(intent));
    }

    /** Returns the number of requests that get a response from this client. */
    private static long answered(BiFunction<Namespace, Object[], List<String>> client) {
        Object[] requests = {
            "tcp",
            DualStackFixture.address(IpFamily.IPV4, DualStackLab.CLIENT_NETWORK, 1),
            DualStackFixture.vip(IpFamily.IPV4, 1),
            80,
            TRIES
        };
        return client.apply(lab.router(), requests).stream()
                .filter(line -> !line.startsWith("nothing"))
                .count();
    }

    /** The table's hash is the same everywhere; what the datapath's gives depends on the datapath. */
    @Test
    void slotsAreEqualOnEverySwitch() throws Exception {
        try (var node = lab.datapath()) {
            node.install(missing(node));
            assertEquals(
                    Fingerprint.predicted().of(SlotFunction.MULTIPATH),
                    node.fingerprint(ANY, ANY).of(SlotFunction.MULTIPATH));
        }
    }

    @Test
    void externalChangesAreDetectedAndRepaired() throws Exception {
        try (var node = lab.datapath()) {
            node.install(missing(node));
            lab.ovs().ofctl("del-flows", "table=13");
            assertTrue(missing(node).size() > 0);
            assertEquals(0, answered(lab::ask));
            node.install(missing(node));
            assertEquals(TRIES, answered(lab::askWithRetries));
        }
    }

    @Test
    void restartedSwitchForwardsOnceItHasItsFlows() throws Exception {
        try (var node = lab.datapath()) {
            node.install(missing(node));
            assertEquals(TRIES, answered(lab::askWithRetries));
            lab.ovs().kill();
            lab.restart();
            assertEquals(0, node.readBack().own().size());
            node.install(missing(node));
            assertEquals(TRIES, answered(lab::askWithRetries));
        }
    }
}
