package io.quorumlb.ovs.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Poller;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkAttributes;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.linux.netlink.NetlinkDump;
import io.quorumlb.linux.network.NetworkInterfaces;
import io.quorumlb.linux.nftables.LeaseGate;
import io.quorumlb.linux.redirect.PlainVeth;
import io.quorumlb.linux.socket.PacketSocket;
import io.quorumlb.linux.socket.PacketSocket.Kind;
import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.net.MacAddress;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Renews leases in the kernel, and sends requests into the gate as the switch does. */
@Tag("system")
public class LeaseGateTest {
    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final MacAddress TAG = MacAddress.parse("02:00:00:00:00:07");
    private static final MacAddress SOURCE = MacAddress.parse("02:00:00:00:00:01");
    private static final String TABLE = "netdev " + LeaseUpdate.TABLE;
    private static final int ETHER_TYPE_AT = 12;
    private static final short IPV4 = 0x0800;
    private static final int NFT_GETGEN = 10 << 8 | 16;

    @SuppressWarnings("NullAway.Init") // set before each test
    private Namespace host;

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private Path directory;

    private LeaseGate gate = new LeaseGate();
    private List<Duration> lengths = List.of(SHORT, LONG);
    private long nonce;

    @BeforeEach
    void createHost() {
        Prerequisites.program("nft");
        host = new Namespace("gate");
        addLinks();
    }

    @AfterEach
    void close() {
        gate.close();
        if (host != null) {
            host.close();
        }
    }

    @Test
    void renewalsLeaveTheRulesetGenerationAlone() {
        lengths = IntStream.rangeClosed(1, 29).mapToObj(LONG::multipliedBy).toList();
        renew(LONG);
        nft("add table netdev other");
        assertRenewsWithoutTransactions();
    }

    @Test
    void renewalRestartsAnExpiredLeaseWithoutATransaction() throws InterruptedException {
        renew(SHORT);
        int before = generation();
        awaitExpiry();
        Await.until("a request within the lease", () -> {
            renew(SHORT);
            return passes();
        });
        assertEquals(before, generation());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void neitherUnconfirmedClocksNorLateGrantsExtendTheLease(int renewals) throws InterruptedException {
        IntStream.range(0, renewals).forEach(_ -> renew(SHORT));
        awaitExpiry();
        for (int attempt = 0; attempt < 3; attempt++) {
            startClocks();
            assertFalse(passes(), "clocks without grants");
        }
        awaitExpiry();
        grant(SHORT);
        assertFalse(passes(), "late grants");

        startClocks();
        assertThrows(LinuxException.class, () -> gate.write(new LeaseUpdate.Grants(nonce - 1, List.of())));
    }

    @Test
    void leaseRunsThroughFailedRenewalsARestartAndANewLength() {
        renew(LONG);
        for (int attempt = 0; attempt < 3; attempt++) {
            startClocks();
            assertTrue(passes(), "a renewal that the quorum does not confirm");
        }
        gate.close();
        gate = new LeaseGate();
        renewWithoutLoss(LONG);
        lengths = List.of(LONG.multipliedBy(2));
        renewWithoutLoss(lengths.getFirst());
    }

    @Test
    void tableOfRelease110ForwardsUntilTheFirstGrants() {
        nft("""
                table netdev quorumlb_lease {
                  set clocks {
                    type classid . classid . classid; size 16384; flags dynamic,timeout; timeout 1s
                    elements = { none . none . none timeout 1h }
                  }
                  chain gate {
                    type filter hook ingress device qlb-lease-rx priority 0; policy drop
                    meta priority . meta priority . meta priority @clocks fwd to uplink
                  }
                }""");
        renewWithoutLoss(LONG);
        assertRenewsWithoutTransactions();
    }

    /** The second case adds the saved elements to the running rules. */
    @ParameterizedTest
    @ValueSource(strings = {"flush ruleset\n", ""})
    void savedRulesetGrantsNothing(String firstLine) throws IOException {
        renew(LONG);
        renew(LONG);
        String saved = nft("list ruleset");
        endLease();

        load(firstLine + saved);
        assertTrue(nft("list ruleset").contains("timeout 1h expires"));
        assertFalse(passes());
        renew(LONG);
        assertRenewsWithoutTransactions();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nft flush ruleset",
                "nft flush table " + TABLE,
                "nft insert rule " + TABLE + " gate ether type ip drop",
                "nft add table " + TABLE + " { flags dormant; }",
                "ip link delete " + LeaseUpdate.GATE,
                "ip link delete uplink"
            })
    void nextRenewalRepairsTheGate(String damage) {
        renew(LONG);
        renew(LONG);
        host.run(damage.split(" ", -1));
        addLinks();
        renew(LONG);
        assertTrue(passes());
        // The first frame may find that its socket belongs to a deleted interface.
        renew(LONG);
        assertRenewsWithoutTransactions();
    }

    @Test
    void fullSetIsReplaced() throws IOException {
        lengths = List.of(LONG);
        renew(LONG);
        // The lease has two elements. In a user namespace, nft cannot send all others at once.
        for (int first = 0; first < 16_384; first += 4096) {
            load(IntStream.range(Math.max(2, first), first + 4096)
                    .mapToObj(number -> "1:1 . 1:1 . " + number + " timeout 1h")
                    .collect(Collectors.joining(",", "add element " + TABLE + " banks {", "}\n")));
        }
        renew(LONG);
        assertRenewsWithoutTransactions();
    }

    @Test
    void commandsNeedTheirEtherTypeAndTheSecret() throws LinuxException {
        List<byte[]> commands = recordRenewal();
        endLease();
        commands.forEach(command -> send(
                ByteBuffer.wrap(command.clone()).putShort(ETHER_TYPE_AT, IPV4).array()));
        assertFalse(passes(), "IP packets");
        for (int at : List.of(14, 21)) {
            commands.forEach(command -> send(ByteBuffer.wrap(command.clone())
                    .put(at, (byte) ~command[at])
                    .array()));
            assertFalse(passes(), "another secret");
        }
        commands.forEach(this::send);
        Await.until("the unaltered commands", this::passes);
    }

    @Test
    void lostFrameCostsNoLeaseAndHasNoEffectLater() throws LinuxException {
        List<byte[]> commands = recordRenewal();
        endLease();
        startClocks();
        nft("table netdev other { chain c { type filter hook ingress device %s priority -1; ether type != ip drop; }; }"
                .formatted(LeaseUpdate.GATE));
        grant(LONG);
        assertTrue(passes());
        endLease();
        renew(LONG);
        assertTrue(passes());

        nft("delete table netdev other");
        endLease();
        commands.forEach(this::send);
        assertFalse(passes());
    }

    private void assertRenewsWithoutTransactions() {
        int before = generation();
        for (int renewal = 0; renewal < 4; renewal++) {
            renewWithoutLoss(LONG);
        }
        assertEquals(before, generation());
    }

    private void renewWithoutLoss(Duration length) {
        startClocks();
        assertTrue(passes(), "after the clocks");
        grant(length);
        assertTrue(passes(), "after the grants");
    }

    private List<byte[]> recordRenewal() throws LinuxException {
        lengths = List.of(LONG);
        renew(LONG);
        try (PacketSocket capture = open(LeaseUpdate.GATE, Kind.LEASE)) {
            renew(LONG);
            return List.of(receive(capture), receive(capture));
        }
    }

    private static byte[] receive(PacketSocket socket) throws LinuxException {
        Poller.await(List.of(socket), Await.HANG);
        return socket.read().orElseThrow();
    }

    private void renew(Duration length) {
        startClocks();
        grant(length);
    }

    private void startClocks() {
        write(new LeaseUpdate.Clocks(++nonce, new TreeSet<>(lengths)));
    }

    private void grant(Duration length) {
        write(new LeaseUpdate.Grants(nonce, List.of(new LeaseUpdate.Grant(TAG, length, "uplink", SOURCE))));
    }

    private void write(LeaseUpdate update) {
        var _ = host.call(() -> {
            gate.write(update);
            return true;
        });
    }

    /** The deadline itself is the subject here. The margin covers the kernel's tick. */
    private void awaitExpiry() {
        long deadline = System.nanoTime() + SHORT.multipliedBy(2).toNanos();
        while (System.nanoTime() - deadline < 0) {
            // Requests must not extend the lease.
            var _ = passes();
        }
        assertFalse(passes(), "after the deadline");
    }

    /** Has the effect of a long lease's expiry. */
    private void endLease() {
        nft("flush set " + TABLE + " banks");
    }

    /** Returns true if a request reaches the member, and false if it returns to the switch. */
    private boolean passes() {
        byte[] request = ByteBuffer.allocate(60)
                .putShort((short) PacketSocket.MARK_PROBE_PREFIX)
                .putLong(ETHER_TYPE_AT - Long.BYTES, TAG.value())
                .putShort(ETHER_TYPE_AT, IPV4)
                .array();
        try (PacketSocket port = open(LeaseUpdate.SWITCH_PORT, Kind.MARK_PROBE);
                PacketSocket member = open("member", Kind.MARK_PROBE)) {
            port.send(request);
            var reached = Poller.await(List.of(port, member), Await.HANG);
            assertEquals(1, reached.size());
            return reached.contains(member);
        } catch (LinuxException failed) {
            throw new AssertionError(failed);
        }
    }

    private void send(byte[] frame) {
        try (PacketSocket port = open(LeaseUpdate.SWITCH_PORT, Kind.LEASE)) {
            port.send(frame);
        } catch (LinuxException failed) {
            throw new AssertionError(failed);
        }
    }

    private PacketSocket open(String name, Kind kind) {
        return host.call(() -> PacketSocket.open(NetworkInterfaces.index(name), kind));
    }

    private void addLinks() {
        var _ = host.call(() -> {
            new PlainVeth(LeaseUpdate.SWITCH_PORT, LeaseUpdate.GATE).repair(SOURCE, 1500);
            new PlainVeth("uplink", "member").repair(SOURCE, 1500);
            return true;
        });
        Await.until(
                "the links' carriers",
                () -> host.ip("-oneline", "link", "show", "type", "veth")
                        .lines()
                        .allMatch(link -> link.contains("state UP")));
    }

    private int generation() {
        var request =
                new NetlinkBatch().message(NFT_GETGEN, NetlinkBatch.NLM_F_ACK).bytes(0, 0, 0, 0);
        var response = host.call(() -> NetlinkDump.read("generation", request, Netlink.openNetfilter()));
        int generation = NetlinkAttributes.of(response.getFirst(), Netlink.NFGENMSG_BYTES)
                .networkNumber(1);
        assertTrue(generation > 1);
        return generation;
    }

    private String nft(String command) {
        return host.run("nft", command);
    }

    private void load(String commands) throws IOException {
        host.run(
                "nft",
                "--file",
                Files.writeString(directory.resolve("commands"), commands).toString());
    }
}
