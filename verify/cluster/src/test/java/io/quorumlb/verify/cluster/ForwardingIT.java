package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.verify.cluster.Router.Frame;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that three switches hold equal tables and forward real connections identically. */
@ClusterTest
@Order(2)
final class ForwardingIT {
    private static final String PORTS = "20000-20199";
    private static final int FAIL_CLOSE_KIND = 0x08;

    @Test
    void threeSwitchesHoldTheSameTableAndMembersAnswerByTheirShare(Lab lab) {
        for (String node : Lab.NODES) {
            SwitchDump dump = lab.dump(node);
            assertEquals(Lab.ALL, dump.tables(), node);
            for (LabPool pool : LabPool.values()) {
                assertEquals(Map.of("be1", 256, "be2", 256, "be3", 256, "be4", 256), dump.shares(pool), node);
            }
        }
        double share = 256 / 1024.0;
        double sigma = Math.sqrt(200 * share * (1 - share));
        for (LabPool pool : LabPool.values()) {
            Traffic traffic = lab.traffic(pool, "--source-ports", PORTS);
            Measurements.print("200 connections to pool %s: %s", pool.poolName(), traffic);
            assertEquals(200, traffic.answered(), traffic.toString());
            for (String member : Lab.MEMBERS) {
                int count = traffic.members().getOrDefault(member, 0);
                assertTrue(Math.abs(count - 200 * share) <= 3 * sigma, member + " answered " + count);
            }
        }
    }

    @Test
    void everyNodeSendsTheSameConnectionToTheSameMember(Lab lab) {
        SortedMap<LabPool, SortedMap<Integer, String>> first = new TreeMap<>();
        try {
            for (String node : Lab.NODES) {
                lab.router().pin(node);
                for (LabPool pool : LabPool.values()) {
                    Traffic traffic = lab.traffic(pool, "--source-ports", PORTS);
                    assertEquals(200, traffic.memberByPort().size(), node + ": " + traffic);
                    SortedMap<Integer, String> other = first.putIfAbsent(pool, traffic.memberByPort());
                    if (other != null) {
                        assertEquals(other, traffic.memberByPort(), "pool %s on n1 and %s".formatted(pool, node));
                    }
                }
            }
        } finally {
            lab.router().unpin();
        }
        Measurements.print("200 five-tuples to each of two pools through each of three nodes: the same members");
    }

    @Test
    void repliesLeaveByOtherNodesThanRequestsCame(Lab lab) {
        lab.router().startCapture();
        Traffic traffic;
        String captured;
        try {
            traffic = lab.traffic("--source-ports", "21000-21099");
        } finally {
            captured = lab.router().stopCapture();
        }
        assertEquals(100, traffic.answered(), traffic.toString());
        SortedMap<Integer, String> in = new TreeMap<>();
        SortedMap<Integer, String> out = new TreeMap<>();
        Pattern request = Pattern.compile(
                "10\\.40\\.0\\.10\\.(\\d+) > " + Pattern.quote(LabPool.WEB.vip()) + "\\.80: Flags \\[S\\]");
        Pattern reply = Pattern.compile(
                Pattern.quote(LabPool.WEB.vip()) + "\\.80 > 10\\.40\\.0\\.10\\.(\\d+): Flags \\[S\\.\\]");
        captured.lines().filter(line -> line.contains("Flags")).forEach(line -> {
            Frame frame = Router.frame(line);
            note(request.matcher(line), in, Router.nodeOf(frame.destination()));
            note(reply.matcher(line), out, Router.nodeOf(frame.source()));
        });
        assertEquals(in.keySet(), out.keySet(), captured);
        assertEquals(100, in.size());
        long crossed = in.entrySet().stream()
                .filter(entered -> !entered.getValue().equals(out.get(entered.getKey())))
                .count();
        Measurements.print("SYN-ACK left by another node than its SYN entered: %d of 100", crossed);
        assertTrue(crossed >= 30, "only %d of 100; in %s, out %s".formatted(crossed, in, out));
    }

    private static void note(Matcher found, SortedMap<Integer, String> nodes, String node) {
        if (found.find()) {
            nodes.put(Integer.valueOf(found.group(1)), node);
        }
    }

    @Tag("long")
    @Test
    void withAllMembersFrozenNothingIsForwardedUntilTheyReturn(Lab lab) {
        long before = failClosed(lab);
        long reportedBefore = reportedFailClosed(lab);
        var frozen = PollTimer.start();
        try {
            Lab.MEMBERS.forEach(member -> lab.container(member).pause());
            Duration empty = frozen.until(
                    "no slot has a member",
                    () -> Lab.NODES.stream()
                            .filter(node -> !empty(lab.dump(node)))
                            .findFirst());
            for (LabPool pool : LabPool.values()) {
                Traffic traffic = lab.traffic(pool, "--count", "20", "--timeout", "1.5");
                assertEquals(0, traffic.answered(), pool + ": " + traffic);
            }
            long grown = failClosed(lab) - before;
            assertTrue(grown >= 40, "the switches counted " + grown);
            PollTimer.start().until("the API reports the fail-closed packets", () -> {
                long reported = reportedFailClosed(lab) - reportedBefore;
                return reported >= 40 ? Optional.empty() : Optional.of("reported " + reported);
            });
            Measurements.print(
                    "all members frozen: empty tables after %s, 2 x 20 connections lost, %d packets fail-closed",
                    Measurements.millis(empty), grown);
        } finally {
            Lab.MEMBERS.forEach(member -> lab.container(member).unpause());
        }
        Duration back = lab.awaitConverged(Lab.ALL);
        Measurements.print("all members thawed: everything back after %s", Measurements.millis(back));
        for (LabPool pool : LabPool.values()) {
            assertEquals(50, lab.traffic(pool, "--count", "50").answered(), pool.poolName());
        }
    }

    private static boolean empty(SwitchDump dump) {
        return Stream.of(LabPool.values()).allMatch(pool -> dump.owners(pool).isEmpty());
    }

    private static long failClosed(Lab lab) {
        return Lab.NODES.stream()
                .flatMap(node -> lab.dump(node).flows().stream())
                .filter(flow -> flow.kind() == FAIL_CLOSE_KIND)
                .mapToLong(SwitchDump.Line::packets)
                .sum();
    }

    private static long reportedFailClosed(Lab lab) {
        return Lab.NODES.stream()
                .mapToLong(node -> lab.api(node).report().getDatapath().getFailClosedPackets())
                .sum();
    }
}
