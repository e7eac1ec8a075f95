package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.SlotTable;
import io.quorumlb.proto.v1.Health;
import io.quorumlb.proto.v1.MemberObservation;
import io.quorumlb.proto.v1.MemberStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests every kind of listener over IPv4 and IPv6 with real packets, and UDP probes of real members. */
@ClusterTest
@Order(2)
final class ProtocolsIT {
    private static final int FIRST_PORT = 23_000;
    private static final int REQUESTS = 200;
    private static final String PORTS = FIRST_PORT + "-" + (FIRST_PORT + REQUESTS - 1);
    private static final int DNS = 53;
    /** The default weight of a member. */
    private static final int WEIGHT = 100;

    /** Uses one pool per address family that has both a UDP and an HTTP listener. */
    @ParameterizedTest
    @EnumSource(names = {"WEB2", "WEB6"})
    void tcpAndUdpFollowTheHashOnEveryNode(LabPool pool, Lab lab) {
        SortedMap<Integer, String> tcp = predicted(pool, SlotPrediction.TCP, LabPool.VIP_PORT);
        SortedMap<Integer, String> udp = predicted(pool, SlotPrediction.UDP, DNS);
        try {
            for (String node : Lab.NODES) {
                lab.router().pin(node);
                assertEquals(tcp, send(lab, pool.target()).memberByPort(), "TCP through " + node);
                assertEquals(udp, send(lab, pool.target(DNS), "--udp").memberByPort(), "UDP through " + node);
            }
        } finally {
            lab.router().unpin();
        }
        Measurements.print(
                "pool %s: 200 TCP and 200 UDP requests through each of three nodes as predicted", pool.poolName());
    }

    @ParameterizedTest
    @EnumSource(names = {"WEB2", "WEB6"})
    void aRangeSharesTheTableAndIsGoneWhenItIsDeleted(LabPool pool, Lab lab) {
        try (ScratchObjects setup = new ScratchObjects(lab)) {
            setup.create("listener", "range", pool.vip(), "--port", "8090-8092", "--pool", pool.poolName());
            for (int port : List.of(8090, 8092)) {
                awaitAnswer(lab, pool.target(port));
                assertEquals(
                        predicted(pool, SlotPrediction.TCP, port),
                        send(lab, pool.target(port)).memberByPort(),
                        "port " + port);
            }
            assertEquals(0, once(lab, pool.target(8093)).answered(), "port 8093 lies outside");
        }
        PollTimer.start().until("the range is closed", () -> {
            int answered = once(lab, pool.target(8090)).answered();
            return answered == 0 ? Optional.empty() : Optional.of(answered + " answered");
        });
    }

    /**
     * Uses a separate member address, because these listeners claim all of a member's replies. {@code RealPacketsTest} covers them on
     * one switch.
     */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"10.20.0.22/24, 10.20.0.22:8080, 10.99.0.14", "fd00:20::22/64, [fd00:20::22]:8080, fd00:99::14"})
    void allPortsThenAnyProtocolOfOnePool(String address, String member, String vip, Lab lab) {
        lab.container("be1").exec("ip", "address", "add", address, "dev", "eth0");
        try (ScratchObjects setup = new ScratchObjects(lab)) {
            setup.create("pool", "wide", "--monitor", "tcp");
            setup.create("member", "wide/be1", "be1", member, "--pool", "wide", "--segment", "p2");
            for (List<String> kind : List.of(List.of("--port", "all"), List.of("--protocol", "any"))) {
                List<String> arguments = new ArrayList<>(List.of(vip, "--pool", "wide"));
                arguments.addAll(kind);
                setup.create("listener", "wide", arguments.toArray(String[]::new));
                for (int port : List.of(8081, 8092)) {
                    awaitAnswer(lab, target(vip, port));
                    Traffic traffic = send(lab, target(vip, port));
                    assertEquals(REQUESTS, traffic.members().getOrDefault("be1", 0), kind + ": " + traffic);
                }
                // A busy node may time out instead of rejecting, so retry.
                PollTimer.start().until("a second listener is refused", () -> {
                    Container.Output second =
                            setup.lbctl("listener", "create", "second", target(vip, 80), "--pool", "wide");
                    boolean refused = second.status() == 1
                            && second.err().contains("indistinguishable from those to listener 'wide'");
                    return refused ? Optional.empty() : Optional.of(second.toString());
                });
                setup.undoLast();
            }
        } finally {
            lab.container("be1").exec("ip", "address", "del", address, "dev", "eth0");
        }
        lab.awaitConverged(Lab.ALL);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"WEB2, fd00:99::77, [fd00:20::9]:80, IPv6", "WEB6, 10.99.0.77, 10.20.0.9:80, IPv4"})
    void mixedAddressFamiliesAreRejected(LabPool pool, String vip, String member, String family, Lab lab) {
        ScratchObjects setup = new ScratchObjects(lab);
        Container.Output listener =
                setup.lbctl("listener", "create", "mixed", vip, "--port", "80", "--pool", pool.poolName());
        assertEquals(1, listener.status());
        assertTrue(listener.err().contains("VIP %s is %s".formatted(vip, family)), listener.err());
        Container.Output added =
                setup.lbctl("member", "create", "be9", member, "--pool", pool.poolName(), "--segment", "p2");
        assertEquals(1, added.status());
        assertTrue(added.err().contains("a pool and its listeners must use one address family"), added.err());
    }

    @Tag("long")
    @Test
    void aMemberWhoseUdpServiceStopsIsTakenOut(Lab lab) {
        takesOut("[fd00:20::2]:5354", "[fd00:20::3]:5354", lab);
    }

    @Tag("long")
    @Test
    void aMemberOfIpv4WhoseUdpServiceStopsIsTakenOut(Lab lab) {
        takesOut("10.20.0.2:5354", "10.20.0.3:5354", lab);
    }

    private static void takesOut(String be1, String be3, Lab lab) {
        try (ScratchObjects setup = new ScratchObjects(lab)) {
            setup.create("pool", "dns", "--monitor", "udp", "--payload", "ping", "--expect", "\"said\": \"ping\"");
            setup.create("member", "dns/be1", "be1", be1, "--pool", "dns", "--segment", "p2");
            setup.create("member", "dns/be3", "be3", be3, "--pool", "dns", "--segment", "p2");
            awaitMember(lab, "be1", "takes traffic", status -> status.getEffectiveWeight() == WEIGHT);
            lab.container("be1").run("touch", "/run/deaf");
            Duration out = awaitMember(lab, "be1", "is out", status -> status.getEffectiveWeight() == 0);
            awaitMember(
                    lab,
                    "be1",
                    "is seen unreachable by all",
                    status -> observations(status, Health.HEALTH_DOWN).stream()
                                    .filter(seen -> seen.getDetail().equals("port unreachable"))
                                    .count()
                            == Lab.NODES.size());
            awaitMember(lab, "be3", "stays", status -> status.getEffectiveWeight() == WEIGHT);
            Measurements.print("UDP service of %s stopped: out of the table after %s", be1, Measurements.millis(out));
            lab.container("be1").run("rm", "/run/deaf");
            awaitMember(lab, "be1", "is back", status -> status.getEffectiveWeight() == WEIGHT);
        } finally {
            lab.container("be1").exec("rm", "-f", "/run/deaf");
        }
        lab.awaitConverged(Lab.ALL);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"10.20.0.2:5355", "[fd00:20::2]:5355"})
    void silenceCountsAsUpOnlyIfAllowedAndIsShownAsWeak(String be1, Lab lab) {
        try (ScratchObjects setup = new ScratchObjects(lab)) {
            setup.create("pool", "dns", "--monitor", "udp", "--payload", "quiet", "--silence-up");
            setup.create("member", "dns/be1", "be1", be1, "--pool", "dns", "--segment", "p2");
            awaitMember(
                    lab,
                    "be1",
                    "is weakly up",
                    status -> status.getEffectiveWeight() == WEIGHT
                            && observations(status, Health.HEALTH_UP).stream()
                                            .filter(seen -> seen.getDetail().startsWith("weak: no response"))
                                            .count()
                                    == Lab.NODES.size());
            String listed =
                    setup.lbctl("member", "list", "--pool", "dns", "-o", "wide").out();
            assertTrue(listed.contains("(weak: no response within 500 ms counts as up)"), listed);
            lab.container("be1").run("touch", "/run/deaf");
            awaitMember(lab, "be1", "an unreachable port is no silence", status -> status.getEffectiveWeight() == 0);
        } finally {
            lab.container("be1").exec("rm", "-f", "/run/deaf");
        }
        lab.awaitConverged(Lab.ALL);
    }

    private static SortedMap<Integer, String> predicted(LabPool pool, int protocol, int port) {
        SlotTable table = pool.tableWithout(List.of());
        SortedMap<Integer, String> members = new TreeMap<>();
        for (int source = FIRST_PORT; source < FIRST_PORT + REQUESTS; source++) {
            int slot = SlotPrediction.slot(pool, protocol, pool.client(), source, port);
            members.put(source, pool.memberName(table.owner(slot)));
        }
        return members;
    }

    private static Traffic send(Lab lab, String target, String... options) {
        List<String> arguments = new ArrayList<>(List.of("--source-ports", PORTS));
        arguments.addAll(List.of(options));
        Traffic traffic = Traffic.send(lab.container("client"), target, arguments.toArray(String[]::new));
        assertEquals(REQUESTS, traffic.answered(), target + ": " + traffic);
        return traffic;
    }

    private static Traffic once(Lab lab, String target) {
        return Traffic.send(lab.container("client"), target, "--count", "2", "--timeout", "1");
    }

    /** Waits until a new listener works on all nodes, with enough requests to be likely to reach each one. */
    private static void awaitAnswer(Lab lab, String target) {
        PollTimer.start().until(target + " answers", () -> {
            Traffic traffic = Traffic.send(lab.container("client"), target, "--count", "30", "--timeout", "1");
            return traffic.lost() == 0 ? Optional.empty() : Optional.of(traffic.toString());
        });
    }

    private static Duration awaitMember(Lab lab, String name, String what, Predicate<MemberStatus> right) {
        return PollTimer.start().until(name + " " + what, () -> {
            List<MemberStatus> found = lab.api("n1").members().stream()
                    .filter(status -> status.getMember().getPool().equals("dns"))
                    .filter(status -> status.getMember().getName().equals(name))
                    .toList();
            return found.stream().anyMatch(right) ? Optional.empty() : Optional.of(found.toString());
        });
    }

    private static List<MemberObservation> observations(MemberStatus status, Health health) {
        return status.getObservationsList().stream()
                .filter(seen -> seen.getHealth() == health)
                .toList();
    }

    private static String target(String vip, int port) {
        return (vip.contains(":") ? "[" + vip + "]" : vip) + ":" + port;
    }
}
