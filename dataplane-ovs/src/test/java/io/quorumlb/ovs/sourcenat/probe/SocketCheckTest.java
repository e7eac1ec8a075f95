package io.quorumlb.ovs.sourcenat.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.sourcenat.probe.SocketCheck.Verdict;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SocketCheckTest {
    enum Response {
        NONE,
        ACK,
        RESET,
        SYN_ACK
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a bare socket gets no SYN,     ACK,   ACK,     ALIVE,   0",
        "a socket behind DNAT,          RESET, ACK,     ALIVE,   2",
        "a socket behind a firewall,    NONE,  ACK,     ALIVE,   2",
        "no socket,                     RESET, SYN_ACK, GONE,    1",
        "a SYN proxy,                   NONE,  SYN_ACK, UNKNOWN, 1",
        "a firewall that rejects SYNs,  RESET, RESET,   UNKNOWN, 2",
        "an unreachable host,           NONE,  NONE,    UNKNOWN, 2"
    })
    void onlyUnambiguousResponsesGiveAVerdict(
            String member, Response toAck, Response toSyn, Verdict expected, int expectedSyns) {
        var check = new SocketCheck(2);
        int syns = 0;

        while (check.verdict() == Verdict.PENDING) {
            boolean syn = check.nextProbe(0) == TcpHeader.SYN;
            syns += syn ? 1 : 0;
            switch (syn ? toSyn : toAck) {
                case NONE -> {}
                case ACK -> check.onResponse(new TcpHeader(500, 700, TcpHeader.ACK), 0);
                case RESET -> check.onResponse(new TcpHeader(0, 0, TcpHeader.RST), 0);
                case SYN_ACK -> check.onResponse(new TcpHeader(900, 1, TcpHeader.SYN | TcpHeader.ACK), 0);
            }
        }

        assertEquals(expected, check.verdict(), member);
        assertEquals(expectedSyns, syns, member);
    }

    @Test
    void onlyAMemberThatMayBeDistantDelaysTheNextProbe() {
        long millisecond = 1_000_000;
        var check = new SocketCheck(2);
        var _ = check.nextProbe(0);
        assertTrue(check.awaitsResponse(2_000 * millisecond));
        assertFalse(check.awaitsResponse(3_000 * millisecond));

        check.onResponse(new TcpHeader(500, 700, TcpHeader.ACK), millisecond);
        var _ = check.nextProbe(700 * millisecond);

        assertFalse(check.awaitsResponse(1_400 * millisecond));
    }

    @Test
    void handshakeOfAClientEndsTheCheckWithoutAReset() {
        var check = new SocketCheck(2);
        assertEquals(TcpHeader.ACK, check.nextProbe(0));

        check.onResponse(new TcpHeader(900, 4711, TcpHeader.SYN | TcpHeader.ACK), 0);

        assertEquals(Verdict.UNKNOWN, check.verdict());
        assertFalse(check.hasStartedHandshake());
    }
}
