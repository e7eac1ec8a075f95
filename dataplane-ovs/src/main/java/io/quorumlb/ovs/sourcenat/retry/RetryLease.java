package io.quorumlb.ovs.sourcenat.retry;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.packet.TransportFrame;
import io.quorumlb.ovs.pipeline.sourcenat.RetryFlows;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Renews the flow without which the switch withholds no refusal. A controller that is dead or overloaded thus leaves the
 * handshakes to the switch. Times are those of the monotonic clock.
 */
final class RetryLease {
    /** Below the meter of one group of clients, which would drop refusals. */
    static final int PACKETS_PER_SECOND_MAX = 8000;

    static final long PAUSE = TimeUnit.SECONDS.toNanos(10);

    private static final long PERIOD = TimeUnit.SECONDS.toNanos(1);

    /** A packet-out needs a packet. This one never leaves the switch. */
    private static final OutgoingFrame RENEWAL = new OutgoingFrame(
            new TransportFrame(
                            new MacAddress(0),
                            new MacAddress(0),
                            ProbeNetwork.host(IpFamily.IPV4).address(),
                            ProbeNetwork.host(IpFamily.IPV4).address(),
                            Tuple.UDP,
                            1,
                            1)
                    .bytes(),
            RetryFlows.lease());

    private long renewAt;
    private int packets;

    RetryLease(long now) {
        renewAt = now;
    }

    void onPackets(int count) {
        packets += count;
    }

    /** Lets the lease expire. */
    void pause(long now) {
        renewAt = now + PAUSE;
    }

    /** Returns the packet-out that renews the lease, if that is due. */
    Optional<OutgoingFrame> renew(long now) {
        if (packets > PACKETS_PER_SECOND_MAX) {
            packets = 0;
            pause(now);
        }
        if (now - renewAt < 0) {
            return Optional.empty();
        }
        packets = 0;
        renewAt = now + PERIOD;
        return Optional.of(RENEWAL);
    }
}
