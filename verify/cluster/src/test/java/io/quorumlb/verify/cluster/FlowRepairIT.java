package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.NodeReport;
import io.quorumlb.proto.v1.SwitchReport;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a node repairs or reports flows that another program changes. */
@ClusterTest
@Tag("long")
@Order(5)
final class FlowRepairIT {
    private static final String NODE = "n2";
    private static final String FOUGHT_OVER = "n3";
    private static final int SLOT = 77;
    private static final String SLOT_MATCH = "table=11,priority=100,reg0=1,reg1=" + SLOT;

    @Test
    void aDeletedSlotFlowIsRestoredAndCounted(Lab lab) {
        long repaired = report(lab).getRepairedFlows();
        awaitReadBack(lab);
        var since = PollTimer.start();
        ofctl(lab, "--strict", "del-flows", "br-lb", SLOT_MATCH);
        // The flow monitor reports at once, so the flow may already be repaired here.
        Duration took = awaitRepair(lab, since, repaired);
        assertEquals(1024, lab.dump(NODE).owners(LabPool.WEB).size());
        Measurements.print("deleted slot flow: repaired and reported after %s", Measurements.millis(took));
    }

    @Test
    void anAlteredSlotFlowIsRestoredAndCounted(Lab lab) {
        long repaired = report(lab).getRepairedFlows();
        int owner = owner(lab);
        int other = owner % 4 + 1;
        awaitReadBack(lab);
        var since = PollTimer.start();
        ofctl(
                lab,
                "--strict",
                "mod-flows",
                "br-lb",
                SLOT_MATCH + ",actions=set_field:" + other + "->reg2,goto_table:13");
        // The flow monitor reports at once, so the flow may already be repaired here.
        Duration took = awaitRepair(lab, since, repaired);
        assertEquals(owner, owner(lab));
        Measurements.print("altered slot flow: repaired and reported after %s", Measurements.millis(took));
    }

    @Test
    void flowAddedWithOurCookieIsRemovedAndCounted(Lab lab) {
        long repaired = report(lab).getRepairedFlows();
        var since = PollTimer.start();
        ofctl(
                lab,
                "add-flow",
                "br-lb",
                "cookie=0x5155020001000fff,table=11,priority=200,reg0=1,actions=set_field:1->reg2,goto_table:13");
        Duration took = awaitRepair(lab, since, repaired);
        Measurements.print("flow added in our name: removed and reported after %s", Measurements.millis(took));
        assertEquals(
                0,
                lab.dump(NODE).flows().stream()
                        .filter(flow -> flow.match().startsWith("priority=200,reg0=0x1"))
                        .count());
    }

    @Test
    void repeatedInterferenceIsReported(Lab lab) {
        String altered = SLOT_MATCH + ",actions=drop";
        // Uses another node than the other tests, because repairs stay throttled there for a minute.
        var interference = CompletableFuture.runAsync(
                () -> lab.container(FOUGHT_OVER)
                        .shell(
                                "for i in {1..40}; do ovs-ofctl -O OpenFlow15 --strict mod-flows br-lb '%s'; sleep 0.2; done"
                                        .formatted(altered)),
                Thread::startVirtualThread);
        var since = PollTimer.start();
        Duration named = since.until("the fight is reported", () -> {
            NodeReport report = lab.api(FOUGHT_OVER).report();
            boolean ok = report.getDatapath().getContested()
                    && report.getProblemsList().stream()
                            .anyMatch(problem -> problem.contains("another program keeps changing quorumlb flows"));
            return ok ? Optional.empty() : Optional.of(report.getDatapath().toString());
        });
        SwitchReport during = lab.api(FOUGHT_OVER).report().getDatapath();
        interference.join();
        Duration over = since.until(
                "the last repair",
                () -> Optional.of(lab.dump(FOUGHT_OVER).tables())
                        .filter(tables -> !tables.equals(Lab.ALL))
                        .map(PoolDigests::toString));
        lab.awaitConverged(Lab.ALL);
        long repairs = lab.api(FOUGHT_OVER).report().getDatapath().getRepairedAltered();
        Measurements.print(
                "a flow altered 40 times, every 0.2 s: named after %s and %d repairs, %d repairs in all, converged after %s",
                Measurements.millis(named), during.getRepairedAltered(), repairs, Measurements.millis(over));
        assertTrue(repairs < 40, "repairs " + repairs);
    }

    @Test
    void aForeignFlowIsReportedAndLeftAlone(Lab lab) {
        String foreign = "table=11,priority=7,reg0=9";
        long repaired = report(lab).getRepairedFlows();
        try {
            var since = PollTimer.start();
            ofctl(lab, "add-flow", "br-lb", "cookie=0xdeadbeef," + foreign + ",actions=drop");
            Duration took = since.until("the foreign flow is reported", () -> {
                var node = lab.api(NODE).report();
                boolean ok = node.getDatapath().getForeignFlows() == 1
                        && node.getProblemsList().stream()
                                .anyMatch(problem -> problem.contains("foreign flows in the bridge"));
                return ok
                        ? Optional.empty()
                        : Optional.of(node.getProblemsList().toString());
            });
            awaitReadBack(lab);
            awaitReadBack(lab);
            assertTrue(foreignIn(lab), "the foreign flow is gone");
            assertEquals(repaired, report(lab).getRepairedFlows());
            assertEquals(Optional.empty(), lab.installed(NODE, Lab.ALL));
            Measurements.print("foreign flow: reported after %s, untouched", Measurements.millis(took));
        } finally {
            ofctl(lab, "--strict", "del-flows", "br-lb", foreign);
        }
        PollTimer.start()
                .until(
                        "the report forgets it",
                        () -> report(lab).getForeignFlows() == 0 ? Optional.empty() : Optional.of("still reported"));
    }

    private static Duration awaitRepair(Lab lab, PollTimer since, long repairedBefore) {
        since.until("the switch is repaired", () -> {
            PoolDigests tables = lab.dump(NODE).tables();
            return tables.equals(Lab.ALL) ? Optional.empty() : Optional.of("it holds " + tables);
        });
        Duration took = since.until("the repair is counted", () -> {
            long repaired = report(lab).getRepairedFlows() - repairedBefore;
            return repaired == 1 ? Optional.empty() : Optional.of("counted " + repaired);
        });
        since.until("the node is converged again", () -> lab.installed(NODE, Lab.ALL));
        return took;
    }

    /** Waits for the node's next read-back, so that the one after it is some time away. */
    private static void awaitReadBack(Lab lab) {
        var since = PollTimer.start();
        var age = new AtomicLong();
        since.until("the switch is read once more", () -> {
            long now = report(lab).getReadBackAgeMillis();
            return now < age.getAndSet(now) ? Optional.empty() : Optional.of("last read %d ms ago".formatted(now));
        });
    }

    private static boolean foreignIn(Lab lab) {
        return lab.dump(NODE).flows().stream().anyMatch(flow -> flow.cookie() == 0xdeadbeefL);
    }

    private static int owner(Lab lab) {
        return Optional.ofNullable(lab.dump(NODE).owners(LabPool.WEB).get(SLOT)).orElse(0);
    }

    private static SwitchReport report(Lab lab) {
        return lab.api(NODE).report().getDatapath();
    }

    private static void ofctl(Lab lab, String... arguments) {
        String[] command = new String[arguments.length + 3];
        command[0] = "ovs-ofctl";
        command[1] = "-O";
        command[2] = "OpenFlow15";
        System.arraycopy(arguments, 0, command, 3, arguments.length);
        lab.container(NODE).run(command);
    }
}
