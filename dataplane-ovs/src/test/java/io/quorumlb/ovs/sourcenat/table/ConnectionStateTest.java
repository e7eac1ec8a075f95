package io.quorumlb.ovs.sourcenat.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout;
import io.quorumlb.ovs.sourcenat.table.NatTable.Change;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The states of the marks that running switches have, and the controller's transitions between them. */
class ConnectionStateTest {
    @ParameterizedTest
    @CsvSource({
        "88000047, false, HANDSHAKE",
        "a8000047, true, YOUNG",
        "aa000047, true, YOUNG",
        "8b000047, false, CLOSED_YOUNG",
        "ab000047, true, CLOSED_YOUNG",
        "cc000047, false, OPEN",
        "ec000047, true, OPEN",
        "c9000047, true, CLIENT_CLOSED",
        "ca000047, true, MEMBER_CLOSED",
        "ef000047, true, CLOSED"
    })
    void marksOfRelease1KeepTheirMeaning(String mark, boolean established, ConnectionState expected) {
        assertEquals(
                expected,
                client(Integer.parseUnsignedInt(mark, 16), established).state());
    }

    @Test
    void changeRemovesNeitherAStampNorAFin() {
        ClientSide young = client(ClientSideLayout.KNOWN, true);
        ClientSide open = young.stamped(5);
        ClientSide halfClosed = open.with(Fins.MEMBER);

        assertThrows(AssertionError.class, () -> new Change(open, young));
        assertThrows(AssertionError.class, () -> new Change(open, young.stamped(6)));
        assertThrows(AssertionError.class, () -> new Change(halfClosed, open));
        assertThrows(AssertionError.class, () -> new Change(young.with(Fins.CLIENT), open));
        assertThrows(AssertionError.class, () -> young.with(Fins.BOTH).stamped(5));
    }

    private static ClientSide client(int mark, boolean established) {
        var request = new Tuple(new Ipv4Address(1), new Ipv4Address(2), Tuple.TCP, 4711, 80);
        return new ClientSide(request, request, mark, 0, new MacAddress(2), 1, established, 30);
    }
}
