package io.quorumlb.ovs.pipeline.sourcenat;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.counter.DropCause;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.lease.LeaseFlows;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.FlatHost;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** A real switch forwards to a primary only while its lease runs. */
public class LeasePacketsTest extends ThreeNodeFixture {
    private static final AtomicLong CLOCKS = new AtomicLong();

    private static LeaseFlows.Nonce startClock(int node) throws DatapathException {
        var nonce = new LeaseFlows.Nonce(1, CLOCKS.incrementAndGet());
        net.node(node).datapath().writeLease(List.of(LeaseFlows.clock(nonce)));
        return nonce;
    }

    private static void grant(int node, LeaseFlows.Nonce nonce, int member) throws DatapathException {
        net.node(node).datapath().writeLease(List.of(LeaseFlows.grant(nonce, member)));
    }

    /** Runs a part of a test while one node renews its lease for member 1. */
    private static <T> T underLease(int node, Callable<T> part) throws Exception {
        grant(node, startClock(node), MEMBER_1);
        try (var renewals = Executors.newSingleThreadScheduledExecutor()) {
            var _ = renewals.scheduleWithFixedDelay(
                    () -> assertDoesNotThrow(() -> grant(node, startClock(node), MEMBER_1)),
                    300,
                    300,
                    TimeUnit.MILLISECONDS);
            return part.call();
        }
    }

    private boolean isDropped(int clientPort) {
        return attemptDatagram(clientPort).equals(FlatHost.TIMEOUT);
    }

    private static long dropped(PipelineTable table) {
        return counted(1, new FlowCounterKey.Dropped(DropCause.NO_LEASE, table.id(), POOL, 0));
    }

    @Test
    void anExpiredLeaseStopsKnownAndNewConnectionsUntilItIsRenewed() throws Exception {
        serve(pool(1).asSinglePrimary());
        int flow = nextPort++;
        Connection open = underLease(1, () -> {
            var _ = datagram(flow);
            return connect(net.client(), 80);
        });
        LeaseFlows.Nonce last = startClock(1);
        grant(1, last, MEMBER_1);

        // The datagrams keep the datapath's cached flow in use.
        Conditions.await(() -> isDropped(flow), () -> "the flow is still forwarded");
        assertEquals(FlatHost.TIMEOUT, net.client().attempt(vip(), 80));
        assertTrue(dropped(PipelineTable.KNOWN_MEMBER) > 0 && dropped(PipelineTable.MEMBER) > 0);

        // A controller that paused between its barrier and its grant.
        grant(1, last, MEMBER_1);
        assertTrue(isDropped(flow));
        // A new clock alone, and a grant for another member.
        grant(1, startClock(1), MEMBER_1 + 1);
        assertTrue(isDropped(flow));

        assertEquals(FlatHost.OK, underLease(1, () -> open.echo(100)));
        assertTrue(
                net.node(1)
                        .delta(intent(1, listeners(POOL), List.of(pool(1).asSinglePrimary())))
                        .isEmpty(),
                "the flow dump includes no flow of the lease");
    }

    @Test
    void aConnectionContinuesThroughAnotherNodeWhileItsRepliesPassOneWithoutALease() throws Exception {
        family = IpFamily.IPV6;
        serve(pool(1).asSinglePrimary());
        Connection open = underLease(1, () -> {
            Connection connection = connect(net.client(), 80);
            awaitCopied(connection);
            return connection;
        });
        Conditions.await(() -> isDropped(nextPort++), () -> "node 1 still has its lease");

        steer(2, 1);
        assertEquals(FlatHost.OK, underLease(2, () -> open.echo(100)));
    }
}
