package io.quorumlb.ovs.install;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.packet.TransportFrame;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.fragment.FragmentFlows;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.TestFragments;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which fragments the controller passes to its peers, and which replies it lets out. */
class FragmentForwarderTest {
    private static final IpFamily FAMILY = IpFamily.IPV6;
    private static final SwitchIntent INTENT = TrackingFixture.intent(
                    1,
                    List.of(
                            TestIntents.listener(1, 7, FlatFixture.vip(FAMILY), Traffic.port(Protocol.UDP, 80)),
                            TestIntents.listener(2, 7, FlatFixture.vip(FAMILY), Traffic.port(Protocol.UDP, 81))),
                    List.of())
            .withFragments(new TreeSet<>(List.of(1)));
    private static final int SOURCE_LAST_BYTE = 37;
    private static final long FROM_CLIENT = cookie(Cookie.Kind.REASSEMBLE, cookie -> !FragmentFlows.isRelayed(cookie));
    private static final long FROM_PEER = cookie(Cookie.Kind.REASSEMBLE, FragmentFlows::isRelayed);

    private final FragmentForwarder forwarder = new FragmentForwarder();

    private static long cookie(Cookie.Kind kind, Predicate<Long> filter) {
        return Pipeline.flows(INTENT).stream()
                .map(Flow::cookie)
                .filter(cookie -> Cookie.isKind(cookie, kind))
                .filter(filter)
                .findFirst()
                .orElseThrow();
    }

    private int responses(long cookie, int id, int part, Duration now) {
        return responses(cookie, TestFragments.fromClient(FAMILY, 1, id, 3000).get(part), now);
    }

    private int responses(long cookie, byte[] frame, Duration now) {
        return forwarder
                .onFragment(new IncomingFrame(cookie, 1, Match.of(), frame), INTENT, now.toNanos())
                .size();
    }

    /** Returns how many later fragments from the client with this last address byte are passed on. */
    private int passedOn(int client, int count) {
        return IntStream.rangeClosed(1, count)
                .map(id -> {
                    byte[] frame = TestFragments.fromClient(FAMILY, 1, id, 3000).get(1);
                    frame[SOURCE_LAST_BYTE] = (byte) client;
                    return responses(FROM_CLIENT, frame, Duration.ZERO);
                })
                .sum();
    }

    @Test
    void onlyAFragmentWithoutItsFirstIsPassedOnAndOnlyOnce() {
        assertEquals(0, responses(FROM_CLIENT, 1, 0, Duration.ZERO));
        assertEquals(0, responses(FROM_CLIENT, 1, 1, Duration.ZERO));
        assertEquals(1, responses(FROM_CLIENT, 2, 1, Duration.ZERO));
        assertEquals(0, responses(FROM_PEER, 3, 1, Duration.ZERO));
    }

    @Test
    void framesToPeersAreLimitedPerClientAndInTotal() {
        int limit = FragmentForwarder.RELAYED_FRAMES_PER_SECOND / 2;
        assertEquals(limit, passedOn(1, limit + 10));
        assertEquals(limit, passedOn(2, limit + 10));
        assertEquals(0, passedOn(3, 10));
        assertEquals(1, responses(FROM_CLIENT, 60_000, 1, Duration.ofSeconds(1)));
    }

    @ParameterizedTest
    @CsvSource({"80, RETURN_EGRESS", "81, FRAGMENT_DROP"})
    void replyNeedsAListenerWithTheOption(int port, PipelineTable next) {
        long cookie = cookie(
                Cookie.Kind.REFRAGMENT, found -> FragmentFlows.exitTable(found) == PipelineTable.RETURN_EGRESS.id());
        var reply = new TransportFrame(
                FlatFixture.nodeMac(1),
                FlatFixture.mac(21),
                FlatFixture.vip(FAMILY),
                FlatFixture.client(FAMILY),
                Tuple.UDP,
                port,
                4000);
        assertEquals(
                new Action.Resubmit(next.id()),
                FragmentForwarder.onExit(new IncomingFrame(cookie, 1, Match.of(), reply.bytes()), INTENT)
                        .getFirst()
                        .actions()
                        .getLast());
    }
}
