package io.quorumlb.ovs.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.nftables.SlotMarkRule;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowMap;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.Corpus;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.slot.SlotMarkFlows;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.NamespaceMarks;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Maintains the nftables rule in a network namespace. No switch is needed. */
@Tag("slow")
@Timeout(300)
public class KernelSlotMarksTest {
    private static final String TABLE = "netdev " + SlotMarkRule.NAME;
    private static final SwitchPort PORT = new SwitchPort(1, "uplink", new MacAddress(2));
    private static final Flow UNMARKED = new Flow(SlotMarkFlows.unmarked(PORT.number()), Cookie.OWNER, List.of());
    private static final SlotMarkRule RULE =
            new SlotMarkRule(new TreeSet<>(List.of(PORT.name())), new TreeSet<>(List.of("host")));

    private final Namespace namespace = new Namespace("marks");
    private final BlockingQueue<String> repairs = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> failures = new LinkedBlockingQueue<>();
    private final NamespaceMarks marks =
            new NamespaceMarks(namespace, "host", new KernelSlotMarks.Observer(repairs::add, failures::add));

    @BeforeEach
    void addInterfaces() {
        Prerequisites.program("nft");
        namespace.connect(PORT.name(), namespace, "host");
    }

    @AfterEach
    void stop() {
        marks.close();
        namespace.close();
    }

    @Test
    void kernelMarksTheCorpusAsPredictedAndKeepsNoTable() {
        assertEquals(Fingerprint.predicted().withPredictedMarks(), measure());
        assertEquals("", namespace.run("nft", "list ruleset"));
    }

    @Test
    void ruleExistsWhileAFlowNeedsIt() {
        marks.onFlowDump(snapshot());
        assertFalse(namespace.call(SlotMarkRule::isLoaded));
        marks.beforeInstall(new FlowDelta(List.of(UNMARKED), List.of()));
        var removal = new FlowDelta(List.of(), List.of(UNMARKED.key()));
        marks.beforeInstall(removal);
        assertEquals("", namespace.call(RULE::drift));
        marks.afterInstall(removal);
        assertFalse(namespace.call(SlotMarkRule::isLoaded));
    }

    @Test
    void restartedControllerAdoptsTheRuleAndRemovesAnUnusedOne() {
        marks.onFlowDump(snapshot(UNMARKED));
        marks.close();
        String before = namespace.run("nft", "--handle", "list ruleset");
        try (var restarted = new NamespaceMarks(namespace, "host")) {
            restarted.onFlowDump(snapshot(UNMARKED));
            assertEquals(before, namespace.run("nft", "--handle", "list ruleset"));
        }
        try (var restarted = new NamespaceMarks(namespace, "host")) {
            restarted.onFlowDump(snapshot());
            assertFalse(namespace.call(SlotMarkRule::isLoaded));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "flush ruleset | the table is missing",
                "add table TABLE { flags dormant; } | the table is dormant",
                "flush chain TABLE to_switch | the rules of chain to_switch are missing or altered",
                "insert rule TABLE to_switch accept | the rules of chain to_switch are missing or altered",
                "flush chain TABLE to_host; add rule TABLE to_host meta mark & 1 == 1 meta mark set 0 | the rules of chain to_host are missing or altered",
                "add chain TABLE to_host { policy drop; } | chain to_host is missing or altered",
                "add chain TABLE other | the table has an extra chain"
            })
    void foreignChangeIsRepaired(String command, String difference) throws InterruptedException {
        marks.onFlowDump(snapshot(UNMARKED));
        namespace.run("nft", command.replace("TABLE", TABLE));
        String reported = repairs.take();
        // A flush can also fall between the dumps of an audit.
        assertTrue(reported.equals(difference) || command.equals("flush ruleset"), reported);
        assertEquals("", namespace.call(RULE::drift));
    }

    @Test
    void savedRulesetLoadsAndIsReplaced() throws InterruptedException {
        marks.onFlowDump(snapshot(UNMARKED));
        namespace.run("sh", "-c", "{ echo flush ruleset; nft list ruleset; } | nft -f -");
        assertEquals("the rules of chain to_switch are missing or altered", repairs.take());
    }

    @Test
    void recreatedInterfaceGetsTheRule() {
        marks.onFlowDump(snapshot(UNMARKED));
        namespace.ip("link", "del", PORT.name());
        Conditions.await(() -> namespace.call(RULE::drift).isEmpty());
        addInterfaces();
        Conditions.await(() -> namespace.call(RULE::drift).isEmpty());
    }

    @Test
    void ruleThatCannotBeRestoredIsReportedAndRemovesTheFingerprint() throws IOException, InterruptedException {
        marks.onFlowDump(snapshot(UNMARKED));
        // Only its owner may change this table, which disappears with that process.
        Process owner = new ProcessBuilder(namespace.inside("nft", "--interactive")).start();
        try {
            owner.outputWriter()
                    .append("flush ruleset; add table " + TABLE + " { flags owner; }\n")
                    .flush();
            String error = failures.take();
            assertTrue(error.contains("EPERM"), error);
            assertEquals(error, measure().error(SlotFunction.PACKET_MARK));
        } finally {
            owner.destroy();
        }
        assertFalse(repairs.take().isEmpty());
        assertTrue(measure().supports(SlotFunction.PACKET_MARK));
    }

    private Fingerprint measure() {
        return marks.measure(Fingerprint.predicted(), Corpus.tuples(Corpus.FINGERPRINT_TUPLES));
    }

    private static SwitchSnapshot snapshot(Flow... flows) {
        List<InstalledFlow> installed =
                Stream.of(flows).map(flow -> new InstalledFlow(flow, 0, 0)).toList();
        return new SwitchSnapshot(
                FlowMap.of(installed, held -> held.flow().key()),
                List.of(),
                new TreeMap<>(Map.of(PORT.name(), PORT)),
                new TreeMap<>(),
                new TreeMap<>());
    }
}
