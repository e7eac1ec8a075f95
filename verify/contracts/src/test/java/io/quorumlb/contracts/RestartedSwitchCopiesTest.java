package io.quorumlb.contracts;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.KNOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.ConntrackTimeouts;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import io.quorumlb.ovs.sourcenat.table.UserspaceNatTable;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.simulated.ovs.SimulatedSwitch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The index of source NAT connections between a restart of the userspace switch and the next listing. */
class RestartedSwitchCopiesTest {
    private static final ConntrackZones ZONES = new ConntrackZones.Unconfigured();
    private static final int MEMBER_ID = 71;

    private final SimulatedSwitch model = new SimulatedSwitch(
            new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK),
            List.of(new SwitchPort(FlatFixture.PORT, "p1", FlatFixture.nodeMac(1))));

    /** An update writes no member, so the connection's next request would be released and reset. */
    @Test
    void copyOfAConnectionThatOnlyTheIndexStillHasCreatesNoEntry() throws DatapathException {
        IpFamily family = IpFamily.IPV4;
        var request = new Tuple(FlatFixture.client(family), FlatFixture.vip(family), Tuple.TCP, 4711, 80);
        var reply = new Tuple(FlatFixture.member(family, 1), FlatFixture.gateway(family, 1), Tuple.TCP, 8080, 2000);
        var client = new ClientSide(
                request,
                reply.reversed().from(request.source(), request.sourcePort()),
                KNOWN | COPIED | MEMBER_ID,
                99,
                FlatFixture.clientMac(),
                FlatFixture.PORT,
                true,
                30);
        var _ = model.readBack();
        var timeouts = new ConntrackTimeouts(Duration.ofHours(1), Duration.ofSeconds(30));
        var table = new UserspaceNatTable(model.sourceNat(), ZONES, () -> timeouts, () -> 0);
        table.create(List.of(new NatConnection(client, reply)));
        assertEquals(1, entries());

        model.stop();
        model.restart();
        var _ = model.readBack();

        assertThrows(DatapathException.class, () -> table.update(List.of(new NatTable.Change(client, client))));
        assertEquals(0, entries());
    }

    private int entries() throws DatapathException {
        var count = new AtomicInteger();
        model.sourceNat().list(ZONES.clientSide(), _ -> count.incrementAndGet());
        return count.get();
    }
}
