package io.quorumlb.ovs.pipeline.sourcenat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ends source NAT connections on which neither end sends. */
public class SourceNatResetPacketsTest extends ThreeNodeFixture {
    enum Change {
        MEMBER_LOST,
        MEMBER_DELETED,
        LISTENER_DELETED,
        LAST_POOL_DELETED,
        MODE_CHANGED
    }

    @ParameterizedTest
    @CsvSource({
        "IPV4, MEMBER_LOST",
        "IPV6, MEMBER_LOST",
        "IPV4, MEMBER_DELETED",
        "IPV6, LISTENER_DELETED",
        "IPV4, LAST_POOL_DELETED",
        "IPV4, MODE_CHANGED"
    })
    void bothEndsOfAnIdleConnectionAreReset(IpFamily tested, Change change) throws DatapathException {
        family = tested;
        serve(pool(1));
        List<Connection> idle = List.of(connect(net.client(), 80), connect(net.farClient(), 80));
        awaitCopied(idle.getLast());

        switch (change) {
            case MEMBER_LOST -> serve(lost());
            case MEMBER_DELETED -> serve(pool(2));
            case LISTENER_DELETED -> serve(listeners(POOL).subList(1, 3), pool(1));
            case LAST_POOL_DELETED -> serve(List.of());
            case MODE_CHANGED -> serve(pool(1).with(Forwarding.DIRECT));
        }

        for (Connection connection : idle) {
            assertEquals(RESET, connection.client().hear(connection.greeting()));
            awaitClosedAtMember(connection);
        }
    }

    @Test
    void clientIsResetAlthoughItsMemberAndItsNodeAreGone() throws DatapathException {
        serve(pool(1));
        Connection idle = connect(net.client(), 80);
        awaitCopied(idle);
        List<FlatHost> gone = List.of(net.member(1), net.node(1).host());
        gone.forEach(net::disconnect);
        try {
            steer(2, 2);
            serve(lost());

            assertEquals(RESET, net.client().hear(idle.greeting()));
        } finally {
            gone.forEach(net::reconnect);
        }
    }

    @Test
    void memberIsResetAlthoughItsClientIsGone() throws DatapathException {
        serve(pool(1));
        Connection idle = connect(net.client(), 80);
        awaitCopied(idle);
        net.disconnect(net.client());
        try {
            serve(lost());

            awaitClosedAtMember(idle);
        } finally {
            net.reconnect(net.client());
        }
    }

    @Test
    void otherConnectionsStay() throws DatapathException {
        serve(pool(2));
        Connection kept = connect(net.client(), 80);
        serve(pool(1).with(pool(1, 2).members()));
        Connection ended = connect(net.client(), 80);

        serve(lost());

        assertEquals(RESET, net.client().hear(ended.greeting()));
        assertEquals(FlatHost.OK, kept.echo(100));
    }

    @Test
    void connectionThatWasLostWithItsNodeIsResetAtItsNextPacket() throws DatapathException {
        serve(pool(1));
        net.node(1).stopController();
        Connection young = connect(net.client(), 80);
        net.disconnect(net.node(1).host());
        try {
            steer(2, 2);

            assertEquals(RESET, young.echo(100));
        } finally {
            net.reconnect(net.node(1).host());
        }
    }

    @Test
    void restartedControllerResetsWhatWasEndedWithoutIt() throws DatapathException {
        serve(pool(1));
        Connection idle = connect(net.client(), 80);
        awaitCopied(idle);
        FlatNode node = net.node(1);
        SwitchIntent changed = intent(1, listeners(POOL), List.of(lost()));
        node.datapath().install(node.delta(changed));
        node.stopController();

        node.install(changed);

        assertEquals(RESET, net.client().hear(idle.greeting()));
    }

    @Test
    void udpFlowFollowsItsMemberToAnotherPort() throws DatapathException {
        net.member(1).serve(PORT + 1);
        serve(pool(1));
        int port = nextPort++;
        var _ = datagram(port);

        serve(FlatFixture.pool(POOL, Forwarding.SOURCE_NAT, family, PORT + 1, 1));

        var _ = datagram(port);
        awaitEverywhere(port, copy -> copy.reply().sourcePort() == PORT + 1);
    }

    private ServedPool lost() {
        return TrackingFixture.losing(drained(), List.of(MEMBER_1), List.of(MEMBER_1));
    }
}
