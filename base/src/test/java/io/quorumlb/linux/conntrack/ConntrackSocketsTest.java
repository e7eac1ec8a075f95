package io.quorumlb.linux.conntrack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.conntrack.ConntrackClient.Response;
import io.quorumlb.linux.conntrack.ConntrackEntry.TcpState;
import io.quorumlb.linux.conntrack.ConntrackRequest.Bits;
import io.quorumlb.linux.conntrack.ConntrackRequest.Create;
import io.quorumlb.linux.conntrack.ConntrackRequest.Delete;
import io.quorumlb.linux.conntrack.ConntrackRequest.Get;
import io.quorumlb.linux.conntrack.ConntrackRequest.Update;
import io.quorumlb.linux.netlink.DatagramBatch;
import io.quorumlb.net.IpAddress;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.Prerequisites;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests and events on the host's kernel, in a network namespace. */
@Tag("system")
class ConntrackSocketsTest {
    private static final int ZONE = 0x0107;
    private static final IpAddress CLIENT = IpAddress.parse("fd00::1");
    private static final IpAddress VIP = IpAddress.parse("fd00::2");
    private static final IpAddress MEMBER = IpAddress.parse("fd00::3");

    private final Namespace namespace = new Namespace("conntrack");
    private int lastSocket;

    ConntrackSocketsTest() {
        Prerequisites.program("nft");
        namespace.run("ip", "link", "set", "lo", "up");
        // A datagram's port selects its zone, and its second packet changes the mark. Only a rule enables labels and
        // NAT.
        namespace.run("nft", """
                add table inet test
                add chain inet test zones { type filter hook output priority raw; }
                add rule inet test zones udp dport 1007 ct zone set 0x0107
                add rule inet test zones udp dport 1008 ct zone set 0x0701
                add chain inet test marks { type filter hook output priority 0; }
                add rule inet test marks udp dport 1000-1008 ct status confirmed ct mark set 5
                add chain inet test out { type nat hook output priority 0; }
                add rule inet test out udp dport 9 ct label set 1 redirect
                add chain inet test in { type filter hook input priority 0; policy drop; }
                """);
    }

    @AfterEach
    void close() {
        namespace.close();
    }

    @Test
    void eachRequestOfALongBatchGetsItsOwnResponse() throws LinuxException {
        List<ConntrackRequest> requests = new ArrayList<>();
        List<Integer> errors = new ArrayList<>();
        for (int port = 1; port <= 50; port++) {
            ConntrackEntry entry = entry(port);
            var delete = new Delete(ZONE, entry.original());
            var get = new Get(ZONE, entry.original());
            requests.addAll(List.of(get, new Create(entry), new Create(entry), mark(entry, port), get, delete, delete));
            errors.addAll(List.of(Errno.ENOENT, 0, Errno.EEXIST, 0, 0, 0, Errno.ENOENT));
        }
        try (var client = new ConntrackClient(this::socket)) {
            List<Response> responses = client.execute(requests);

            assertEquals(errors, responses.stream().map(Response::errno).toList());
            List<ConntrackEntry> found = responses.stream()
                    .flatMap(response -> response.entry().stream())
                    .toList();
            assertEquals(50, found.size());
            for (ConntrackEntry entry : found) {
                assertEquals(entry(entry.mark(), entry.mark(), entry.secondsLeft()), entry);
            }
        }
    }

    @Test
    void fullBatchOfTheLongestRequestsFitsTheBuffers() throws LinuxException {
        List<ConntrackEntry> entries =
                IntStream.rangeClosed(1, 200).mapToObj(port -> entry(port)).toList();
        try (var client = new ConntrackClient(this::socket)) {
            for (int errno : new int[] {0, Errno.EEXIST}) {
                assertEquals(
                        Collections.nCopies(entries.size(), new Response(errno, Optional.empty())),
                        client.execute(entries.stream().map(Create::new).toList()));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, ZONE})
    void kernelQueuesOnlyTheEventsThatPacketsCauseInTheZone(int zone) throws LinuxException {
        try (var client = new ConntrackClient(this::socket);
                var events = new ConntrackEvents(this::socket, zone)) {
            sendTwoDatagramsInEachZone();
            List<ConntrackEntry> reported = new ArrayList<>();
            assertTrue(events.read(reported::add));
            assertEquals(
                    List.of(zone == 0 ? 1000 : 1007),
                    reported.stream()
                            .map(entry -> entry.original().destinationPort())
                            .toList());

            assertEquals(
                    0,
                    client.execute(List.of(mark(reported.getFirst(), 6)))
                            .getFirst()
                            .errno());
            sendTwoDatagramsInEachZone();
            assertEquals(1, new DatagramBatch().receive(lastSocket));
        }
    }

    private void sendTwoDatagramsInEachZone() {
        namespace.run(
                "bash", "-ec", "for port in 1000 1007 1008; do { echo 1; echo 2; } > /dev/udp/127.0.0.1/$port; done");
    }

    private int socket() throws LinuxException {
        lastSocket = namespace.call(ConntrackSockets.LOCAL::open);
        return lastSocket;
    }

    private static ConntrackEntry entry(int port) {
        return entry(port, 0, 600);
    }

    private static ConntrackEntry entry(int port, int mark, int seconds) {
        return new ConntrackEntry(
                ZONE,
                new ConntrackTuple(CLIENT, VIP, 6, port, 80),
                new ConntrackTuple(MEMBER, CLIENT, 6, 8080, port),
                mark,
                0x8182_8384_8586_8788L,
                0x0102_0304_f506_0708L,
                TcpState.ESTABLISHED,
                seconds);
    }

    private static Update mark(ConntrackEntry entry, int mark) {
        return new Update(
                entry.zone(),
                entry.original(),
                new Bits(mark, 0xff),
                Bits.NONE,
                Bits.NONE,
                OptionalInt.empty(),
                Optional.empty());
    }
}
