package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests failovers on a flat network whose switch ports and router limit or ignore ARP. */
@Tag("cluster")
@Tag("long")
@Order(12)
@ResourceLock(LabExtension.LAB)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 6, unit = TimeUnit.MINUTES)
final class ArpLimitsIT {
    private static final int MEMBERS = 18;
    private static final String VIP6 = "fd00:1::50";

    /** ARP inspection disables a port above this number of frames per second. */
    private static final int PORT_LIMIT = 15;

    private static final int IDLE_LIMIT = 9;

    /** Longer than the kernel trusts a neighbour entry on average. */
    private static final Duration IDLE = Duration.ofSeconds(40);

    @AutoClose
    private FlatLab lab;

    @BeforeAll
    void addMembersWhoseProbesConfirmNothingToTheKernel() {
        lab = FlatLab.up();
        lab.awaitHealthy();
        List<String> addresses = addresses(200, MEMBERS);
        addresses.forEach(address -> lab.container("be1").run("ip", "address", "add", address + "/24", "dev", "eth0"));
        apply("pools: [{name: many, forwarding: source_nat, slots: 256, monitor: icmp}]\nmembers:\n"
                + addresses.stream()
                        .map(it -> "- {name: m%s, pool: many, segment: lan, address: \"%s:8080\"}\n"
                                .formatted(it.replace('.', '-'), it))
                        .collect(Collectors.joining()));
    }

    @Test
    @Order(1)
    void fiveVipsFailOverWithinThePortLimitBehindARouterThatIgnoresGratuitousArp() {
        List<String> vips = addVips(60, 3);
        List<String> all = Stream.concat(vips.stream(), Stream.of(FlatLab.SOURCE_NAT_VIP, FlatLab.DIRECT_VIP, VIP6))
                .toList();
        all.forEach(vip -> lab.lbctl("n1", "vip move " + vip + " n3"));
        // With n2 in maintenance, n1 takes all five.
        lab.lbctl("n1", "cluster transfer-leader n1");
        lab.lbctl("n1", "node maintenance on --no-wait n2");
        filterAtRouter("arp daddr ip != 172.30.0.1 drop; ip6 daddr ff02::1 icmpv6 type nd-neighbor-advert drop");
        try {
            startCapture("n1");
            PollTimer.start().always("the cluster is idle", IDLE, Optional::empty);
            assertPeak("n1", IDLE_LIMIT);

            startCapture("n1");
            failOver(Stream.concat(all.stream(), Stream.of("172.30.0.253", "fd00:1::253"))
                    .toList());
            PollTimer.start().always("the advertisements repeat", Duration.ofSeconds(12), Optional::empty);
            assertPeak("n1", PORT_LIMIT);
            lab.awaitServed(vips.getFirst() + ":80");
        } finally {
            restore();
        }
    }

    @Test
    @Order(2)
    void sixtyVipsFailOverBehindARouterThatAcceptsFiftyFramesPerSecond() {
        List<String> vips = addVips(100, 60);
        lab.lbctl("n1", "node maintenance on --no-wait --force n1");
        lab.lbctl("n1", "node maintenance on --no-wait --force n2");
        PollTimer.start()
                .until(
                        "n3 owns all",
                        () -> lab.query("n1", "vip list")
                                .get("vips")
                                .valueStream()
                                .filter(vip -> !vip.get("owner").asString().equals("n3"))
                                .findFirst()
                                .map(Object::toString));
        List.of("n1", "n2").forEach(node -> lab.lbctl("n1", "node maintenance off " + node));
        filterAtRouter("ether type arp limit rate over 50/second drop");
        try {
            failOver(vips);
        } finally {
            restore();
        }
    }

    private static List<String> addresses(int first, int count) {
        return IntStream.range(first, first + count)
                .mapToObj(host -> "172.30.0." + host)
                .toList();
    }

    private List<String> addVips(int first, int count) {
        List<String> vips = addresses(first, count);
        apply("listeners:\n"
                + vips.stream()
                        .map(vip ->
                                "- {name: v%s, vip: %s, port: 80, pool: many}\n".formatted(vip.replace('.', '-'), vip))
                        .collect(Collectors.joining()));
        lab.awaitServed(vips.getLast() + ":80");
        return vips;
    }

    private void apply(String manifest) {
        lab.container("n1").shell("echo '%s' | lbctl --timeout 60s apply -f -".formatted(manifest));
    }

    private String routerLink() {
        return lab.container("router")
                .shell("ip -o -4 address show | awk '$4 ~ /^172.30.0.1\\// {print $2}'")
                .strip();
    }

    private void filterAtRouter(String rules) {
        lab.container("router")
                .run(
                        "nft",
                        "table netdev limits { chain frames { type filter hook ingress device %s priority 0; %s; }; }"
                                .formatted(routerLink(), rules));
    }

    /** Stops n3, and waits until the router has another MAC address for each address. No client makes it ask. */
    private void failOver(List<String> addresses) {
        Container router = lab.container("router");
        String mac =
                lab.container("n3").run("cat", "/sys/class/net/eth0/address").strip();
        router.shell("for address in %s; do ip neigh replace $address lladdr %s nud reachable dev %s; done"
                .formatted(String.join(" ", addresses), mac, routerLink()));
        lab.container("n3").stop(0);
        Duration took = PollTimer.start()
                .until(
                        "the router has learned the new owners",
                        () -> router.run("ip", "neigh", "show")
                                .lines()
                                .filter(entry -> entry.contains(mac)
                                        && addresses.contains(entry.substring(0, entry.indexOf(' '))))
                                .findFirst());
        Measurements.print("the router has %d moved addresses after %s", addresses.size(), Measurements.millis(took));
    }

    private void restore() {
        lab.container("router").run("nft", "delete table netdev limits");
        if (lab.container("n1")
                        .exec("ping", "-c", "1", "-W", "2", "172.30.0.13")
                        .status()
                != 0) {
            lab.container("n3").start();
        }
        lab.lbctl("n1", "node maintenance off --no-wait n2");
        lab.awaitHealthy();
    }

    private void startCapture(String node) {
        lab.container(node)
                .shell(
                        "tcpdump -p -n -l -tt -Q out -i eth0 arp > /run/arp.txt 2> /run/arp.err & echo $! > /run/arp.pid;"
                                + " until grep -q listening /run/arp.err; do sleep 0.1; done");
    }

    /** Ends the capture, which has the frames of the controller, the switch and the kernel. */
    private void assertPeak(String node, int limit) {
        String frames = lab.container(node).shell("kill $(< /run/arp.pid); rm /run/arp.err; grep ARP /run/arp.txt");
        List<Double> times = frames.lines()
                .map(line -> Double.parseDouble(line.substring(0, line.indexOf(' '))))
                .toList();
        long peak = times.stream()
                .mapToLong(start -> times.stream()
                        .filter(time -> time >= start && time < start + 1)
                        .count())
                .max()
                .orElseThrow();
        Measurements.print("%s sent %d ARP frames, at most %d in a second", node, times.size(), peak);
        assertTrue(peak <= limit, frames);
    }
}
