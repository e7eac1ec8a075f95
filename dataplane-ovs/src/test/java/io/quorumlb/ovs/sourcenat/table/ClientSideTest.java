package io.quorumlb.ovs.sourcenat.table;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.KNOWN;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.REPORTING;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.linux.conntrack.ConntrackEntry;
import io.quorumlb.linux.conntrack.ConntrackEntry.TcpState;
import io.quorumlb.linux.conntrack.ConntrackTuple;
import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.hash.Tuple;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientSideTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the client has repeated its FIN,      CLOSED,             CLIENT, CLIENT",
        "the member has repeated its FIN,      CLOSED_AFTER_REPLY, MEMBER, MEMBER",
        "a SYN has cleared the member's FIN,   CLOSED_AFTER_REPLY, CLIENT, BOTH"
    })
    void linuxOverrulesTheMarkOnlyIfBothEndsHaveSentAFin(String history, TcpState state, Fins marked, Fins expected) {
        var request =
                new ConntrackTuple(IpAddress.parse("10.40.0.10"), IpAddress.parse("10.30.0.1"), Tuple.TCP, 4000, 80);
        int mark = KNOWN | REPORTING | COPIED | marked.bits();

        var entry = new ConntrackEntry(1, request, request.reversed(), mark, 0, 0, state, 30);

        assertEquals(expected, ClientSide.of(entry).orElseThrow().fins(), history);
    }
}
