package io.quorumlb.ovs.sourcenat.port;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.KNOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.conntrack.ConntrackClient;
import io.quorumlb.linux.conntrack.ConntrackEntry;
import io.quorumlb.linux.conntrack.ConntrackEntry.TcpState;
import io.quorumlb.linux.conntrack.ConntrackRequest;
import io.quorumlb.linux.conntrack.ConntrackSockets;
import io.quorumlb.linux.conntrack.ConntrackTuple;
import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.testing.Namespace;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Samples the host's conntrack, in a network namespace. */
@Tag("system")
class ShortTimeoutCheckTest {
    private static final int ZONE = 7;
    private static final int LONG_SECONDS = 600;

    private final Namespace namespace = new Namespace("short");
    private final ConntrackSockets sockets = () -> namespace.call(ConntrackSockets.LOCAL::open);
    private final ShortTimeoutCheck check = new ShortTimeoutCheck(sockets, 0);

    @AfterEach
    void close() {
        namespace.close();
    }

    @Test
    void zoneWithoutItsTimeoutIsReportedAtTheNextSample() throws LinuxException {
        assertEquals(Optional.empty(), check.problem(ZONE, 0));
        create(ZONE, 500, LONG_SECONDS);
        assertEquals(Optional.empty(), check.problem(ZONE, 1));
        String problem = check.problem(ZONE, Duration.ofMinutes(1).toNanos()).orElseThrow();
        assertTrue(problem.contains("zone 7") && problem.contains("nfnetlink_cttimeout"), problem);
    }

    @Test
    void otherZonesAndAFewLongEntriesAreNoProblem() throws LinuxException {
        create(ZONE + 1, 2000, LONG_SECONDS);
        create(ZONE, 40, LONG_SECONDS);
        assertEquals(Optional.empty(), check.problem(ZONE, 0));
        create(ZONE, 500, 5);
        assertEquals(Optional.empty(), check.problem(ZONE, Duration.ofMinutes(1).toNanos()));
    }

    /** The timeout is also the destination port, which keeps the entries of two calls apart. */
    private void create(int zone, int count, int seconds) throws LinuxException {
        var requests = IntStream.rangeClosed(1, count)
                .mapToObj(port -> new ConntrackTuple(
                        IpAddress.parse("192.0.2.1"), IpAddress.parse("192.0.2.2"), Tuple.UDP, port, seconds))
                .map(tuple -> new ConntrackRequest.Create(
                        new ConntrackEntry(zone, tuple, tuple.reversed(), KNOWN, 0, 0, TcpState.UNKNOWN, seconds)))
                .toList();
        try (var client = new ConntrackClient(sockets)) {
            assertTrue(client.execute(requests).stream().allMatch(response -> response.errno() == 0));
        }
    }
}
