package io.quorumlb.contracts;

import static io.quorumlb.net.IpFamily.IPV4;
import static io.quorumlb.ovs.testbed.FlatFixture.PORT;
import static io.quorumlb.ovs.testbed.FlatFixture.nodeMac;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.TrackingFixture;
import io.quorumlb.simulated.ovs.Packet;
import io.quorumlb.simulated.ovs.SimulatedSwitch;
import io.quorumlb.simulated.ovs.Verdict;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The replies from a shared member port at a node that refills its connection table. */
class SharedPortRefillTest {
    private static final int POOL = 7;
    private static final int CLIENT_PORT = 4000;

    private final SimulatedSwitch model =
            new SimulatedSwitch(SwitchHarness.OURS, List.of(new SwitchPort(PORT, "p1", nodeMac(1))));

    @Test
    void onlyACompleteNodeAttributesAnUnknownReplyToTheFirstListener() throws DatapathException {
        install(true);
        assertEquals(Optional.empty(), replySource());
        install(false);
        assertEquals(Optional.of(vip(1)), replySource());
    }

    @Test
    void halfClosedConnectionGetsItsReplyEntryButTakesNoOther() throws DatapathException {
        install(true);
        restoreClosed(2);
        assertEquals(Optional.of(vip(2)), replySource());
        restoreClosed(1);
        assertEquals(Optional.of(vip(2)), replySource());
    }

    @Test
    void ackWithoutAnEntryTakesAnotherListenersReplyEntryOnlyAfterItsHandshake() throws DatapathException {
        install(false);
        model.forward(request(1).established());
        model.forward(request(2).established());
        assertEquals(Optional.of(vip(1)), replySource());

        model.forward(request(2));
        // The copy of a SYN leaves only the handshake entry.
        model.connections().delete(List.of(closed(2)));
        model.forward(request(2).established());
        assertEquals(Optional.of(vip(2)), replySource());
    }

    private static Packet request(int listener) {
        return Packet.tcp(
                PORT, FlatFixture.mac(1), nodeMac(1), FlatFixture.farClient(IPV4), CLIENT_PORT, vip(listener), 80);
    }

    private static IpAddress vip(int listener) {
        return FlatFixture.vip(IPV4, listener);
    }

    private void install(boolean filling) throws DatapathException {
        SwitchIntent intent = FlatFixture.intent(
                        1,
                        List.of(
                                TestIntents.listener(1, POOL, vip(1), Traffic.port(Protocol.TCP, 80)),
                                TestIntents.listener(2, POOL, vip(2), Traffic.port(Protocol.TCP, 80))),
                        List.of(FlatFixture.pool(POOL, Forwarding.NAT, IPV4, 8080, 1)
                                .with(PoolTracking.IDLE)))
                .with(TrackingFixture.replication(1).withFilling(filling));
        model.install(FlowDelta.between(model.readBack().ownFlows(), Pipeline.flows(intent)));
    }

    private void restoreClosed(int listener) throws DatapathException {
        model.connections().restore(TrackingFixture.TAG, List.of(closed(listener)));
    }

    private static ConnectionEntry closed(int listener) {
        return new ConnectionEntry(
                Protocol.TCP,
                FlatFixture.farClient(IPV4),
                CLIENT_PORT,
                vip(listener),
                80,
                ConnectionEntry.ESTABLISHED | ConnectionEntry.CLOSED | (10 * POOL + 1),
                0,
                POOL << ConnectionEntry.POOL_OFFSET | listener);
    }

    private Optional<IpAddress> replySource() {
        Packet reply = Packet.tcp(
                PORT,
                FlatFixture.mac(21),
                nodeMac(1),
                FlatFixture.member(IPV4, 1),
                8080,
                FlatFixture.farClient(IPV4),
                CLIENT_PORT);
        return model.forward(reply.established()) instanceof Verdict.Sent sent
                ? Optional.of(sent.first().packet().source())
                : Optional.empty();
    }
}
