package io.quorumlb.ovs.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedPool;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.DualStackFixture.Role;
import io.quorumlb.ovs.testbed.DualStackLab;
import io.quorumlb.ovs.testbed.PersistentClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real flows of UDP through a real switch, while members are drained, or are lost. */
@Tag("slow")
public class HandoverOfUdpTest {
    private static final int PORT = 53;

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

    private static PersistentClient client(IpFamily family) throws IOException {
        return new PersistentClient(lab, family, Protocol.UDP, PORT);
    }

    private static OvsDatapath datapath() {
        return lab.datapath();
    }

    private static ServedPool pool(IpFamily family) {
        return DualStackFixture.intent()
                .pool(DualStackFixture.pool(family, Role.PORTS))
                .orElseThrow();
    }

    private static String name(ServedPool pool, int member) {
        return pool.members().get(member).address().toString();
    }

    private static Handover handover(Optional<SlotTable> elders, boolean learning, Integer... lost) {
        return new Handover(elders, new TreeSet<>(List.of(lost)), learning);
    }

    private static void install(OvsDatapath node, ServedPool pool) throws Exception {
        PoolChanges.install(node, PoolChanges.site(SlotFunction.MULTIPATH, pool, UnaryOperator.identity()));
    }

    @ParameterizedTest
    @EnumSource
    void aDrainMovesNoFlowThatTalksInItsFirstSeconds(IpFamily family) throws Exception {
        ServedPool all = pool(family);
        ServedPool drained = PoolChanges.drained(all);
        Optional<SlotTable> elders = Optional.of(PoolChanges.elders(all));
        String both = name(all, 0) + " " + name(all, 1);
        try (var node = datapath();
                var client = client(family)) {
            install(node, all);
            assertEquals("0 " + both, client.open(40));
            install(node, drained.with(handover(elders, true)));
            assertEquals("0 " + both, client.open(40), "nobody can tell new flows from old ones yet");
            install(node, drained.with(handover(elders, false)));
            assertEquals("0 " + name(all, 1), client.open(40));
            install(node, all.with(handover(elders, true)));
            assertEquals("0 " + both, client.open(40));
            assertEquals("0 ", client.open(0));
            install(node, all);
        }
    }

    @Test
    void rememberedFlowsStayWhateverBecomesOfTheirSlotsUntilTheirMemberIsLost() throws Exception {
        ServedPool all = pool(IpFamily.IPV4);
        UnaryOperator<ServedListener> remembering = listener -> new ServedListener(
                listener.id(),
                listener.poolId(),
                listener.vip(),
                listener.traffic(),
                listener.hash(),
                listener.whenEmpty(),
                listener.fallback(),
                listener.traffic().transport().equals(Optional.of(Protocol.UDP)));
        Integer first = all.members().getFirst().id();
        try (var node = datapath();
                var client = client(IpFamily.IPV4)) {
            for (ServedPool state : List.of(
                    all.with(handover(Optional.empty(), false)),
                    PoolChanges.drained(all).with(handover(Optional.empty(), false)))) {
                PoolChanges.install(node, PoolChanges.site(SlotFunction.DP_HASH, state, remembering));
                assertTrue(client.open(40).startsWith("0 "));
            }
            assertEquals("0 " + name(all, 1), client.open(40));
            PoolChanges.install(
                    node,
                    PoolChanges.site(
                            SlotFunction.DP_HASH,
                            PoolChanges.drained(all).with(handover(Optional.empty(), false, first)),
                            remembering));
            int moved = Integer.parseInt(client.open(0).strip());
            assertTrue(moved > 5 && moved < 40, () -> "those of the lost one move: " + moved);
            PoolChanges.install(
                    node,
                    PoolChanges.site(SlotFunction.DP_HASH, all.with(handover(Optional.empty(), false)), remembering));
            assertEquals("0 ", client.open(0), "and stay where they are when it is back");
        }
    }
}
