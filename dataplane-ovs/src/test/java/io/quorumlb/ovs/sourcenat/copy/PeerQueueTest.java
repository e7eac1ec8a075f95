package io.quorumlb.ovs.sourcenat.copy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.NatSwitch;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerQueueTest {
    private static final NatPeers.Result DONE = new NatPeers.Done(List.of());
    private static final NatPeers.Result FAILED = new NatPeers.Failed("no response");
    private static final NatSwitch UNUSED_SWITCH = (NatSwitch) Proxy.newProxyInstance(
            NatSwitch.class.getClassLoader(), new Class<?>[] {NatSwitch.class}, (_, method, _) -> {
                throw new AssertionError("the queue calls " + method.getName());
            });

    private final List<NatCopy> sent = new ArrayList<>();
    private NatPeers.Result result = DONE;
    private long now;
    private int wakeUps;
    private final NatContext context = new NatContext(
            UNUSED_SWITCH,
            (_, request, consumer) -> {
                sent.addAll(request.copies());
                consumer.accept(result);
            },
            () -> now,
            InstantSource.fixed(Instant.EPOCH),
            () -> wakeUps++);
    private final PeerQueue queue = new PeerQueue("n2", context, 0);

    @Test
    void copiesOfAFailedCallAreRepeatedBeforeLaterOnes() throws DatapathException {
        assertEquals(List.of(), call(DONE));
        queue.add(copy(1), true, true);
        queue.add(copy(2), true, true);
        assertEquals(List.of(copy(1), copy(2)), call(FAILED));

        queue.add(copy(3), true, true);
        assertEquals(List.of(copy(1), copy(2), copy(3)), call(DONE));
        assertEquals(List.of(), call(DONE));
    }

    @Test
    void responseCausesAnEarlyStepOnlyIfCopiesWait() throws DatapathException {
        Object finished = Proxy.newProxyInstance(
                NatTable.class.getClassLoader(), new Class<?>[] {NatTable.Listing.class}, (_, _, _) -> true);
        context.use((NatTable) Proxy.newProxyInstance(
                NatTable.class.getClassLoader(), new Class<?>[] {NatTable.class}, (_, _, _) -> finished));
        assertEquals(List.of(), call(DONE));
        var _ = queue.step(SourceNatRules.Peer.LIVE, true);
        for (int port = 0; port <= NatPeers.REQUEST_SIZE_MAX; port++) {
            queue.add(copy(port), true, true);
        }
        wakeUps = 0;

        assertEquals(NatPeers.REQUEST_SIZE_MAX, call(DONE).size());
        assertEquals(1, wakeUps);
        assertEquals(1, call(DONE).size());
        assertEquals(1, wakeUps);
    }

    /** Steps the queue a second later, and returns the copies that it sends. */
    private List<NatCopy> call(NatPeers.Result outcome) throws DatapathException {
        now += Duration.ofSeconds(1).toNanos();
        result = outcome;
        sent.clear();
        var _ = queue.step(SourceNatRules.Peer.LIVE, false);
        context.deliverResults();
        return List.copyOf(sent);
    }

    private static NatCopy copy(int port) {
        var request = new Tuple(new Ipv4Address(1), new Ipv4Address(2), Tuple.TCP, port, 80);
        var reply = new Tuple(new Ipv4Address(3), new Ipv4Address(4), Tuple.TCP, 8080, port);
        return new NatCopy(request, reply, 1, 0, false, false, new MacAddress(2), "app", 60, true);
    }
}
