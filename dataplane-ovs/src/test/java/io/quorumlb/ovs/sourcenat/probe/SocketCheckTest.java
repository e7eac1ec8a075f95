package io.quorumlb.ovs.sourcenat.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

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
            boolean syn = check.nextProbe() == TcpHeader.SYN;
            syns += syn ? 1 : 0;
            switch (syn ? toSyn : toAck) {
                case NONE -> {}
                case ACK -> check.onResponse(new TcpHeader(500, 700, TcpHeader.ACK));
                case RESET -> check.onResponse(new TcpHeader(0, 0, TcpHeader.RST));
                case SYN_ACK -> check.onResponse(new TcpHeader(900, 1, TcpHeader.SYN | TcpHeader.ACK));
            }
        }

        assertEquals(expected, check.verdict(), member);
        assertEquals(expectedSyns, syns, member);
    }

    @Test
    void handshakeOfAClientEndsTheCheckWithoutAReset() {
        var check = new SocketCheck(2);
        assertEquals(TcpHeader.ACK, check.nextProbe());

        check.onResponse(new TcpHeader(900, 4711, TcpHeader.SYN | TcpHeader.ACK));

        assertEquals(Verdict.UNKNOWN, check.verdict());
        assertFalse(check.hasStartedHandshake());
    }
}
