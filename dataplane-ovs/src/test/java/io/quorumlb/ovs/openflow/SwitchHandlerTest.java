package io.quorumlb.ovs.openflow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.timeout.IdleStateEvent;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.SwitchSilence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SwitchHandlerTest {
    @Test
    void aSwitchCountsAsDeadOnlyAfterItHasMissedEchoRequests() {
        // As after a pause of the process, the timeout has already passed at the first check.
        var channel = new EmbeddedChannel(
                new SwitchHandler(Duration.ofNanos(1), new OpenFlowCounters(), SwitchWatcher.none()));
        channel.writeInbound(new Message.Hello(1, 6, 1 << 6));
        for (int check = 0; check < 3; check++) {
            assertTrue(channel.isOpen());
            channel.pipeline().fireUserEventTriggered(IdleStateEvent.READER_IDLE_STATE_EVENT);
        }
        assertFalse(channel.isOpen());
        channel.finishAndReleaseAll();
    }

    @ParameterizedTest
    @CsvSource({"false, UNEXPLAINED", "true, BUSY"})
    void twoMissedEchoRequestsAreReportedOnceAndSoIsTheNextMessage(boolean dumping, SwitchSilence expected) {
        List<SwitchSilence> reported = new ArrayList<>();
        var handler = new SwitchHandler(
                Duration.ofNanos(1),
                new OpenFlowCounters(),
                new SwitchWatcher(() -> {}, _ -> {}, reported::add, () -> Duration.ZERO));
        var channel = new EmbeddedChannel(handler);
        channel.writeInbound(new Message.Hello(1, 6, 1 << 6));
        handler.begin(dumping ? new ReadExchange(100, 1) : new QueryExchange(100, 1));
        for (int check = 0; check < 6; check++) {
            assertEquals(check < 3 ? List.of() : List.of(expected), reported);
            channel.pipeline().fireUserEventTriggered(IdleStateEvent.READER_IDLE_STATE_EVENT);
        }

        channel.writeInbound(new Message.EchoReply(1), new Message.EchoReply(2));

        assertEquals(List.of(expected, SwitchSilence.NONE), reported);
        assertTrue(channel.isOpen());
        channel.finishAndReleaseAll();
    }

    @Test
    void aPacketThatItsHandlerCannotProcessLeavesTheConnectionOpen() {
        var handler = new SwitchHandler(Duration.ofMinutes(1), new OpenFlowCounters(), SwitchWatcher.none());
        var channel = new EmbeddedChannel(handler);
        List<Long> cookies = new ArrayList<>();
        handler.setPacketInHandler(frame -> {
            cookies.add(frame.cookie());
            throw new IndexOutOfBoundsException();
        });
        channel.writeInbound(new Message.Hello(1, 6, 1 << 6));
        for (long cookie = 1; cookie <= 2; cookie++) {
            channel.writeInbound(new Message.PacketIn(0, 0, cookie, Match.of().with(Field.IN_PORT, 1), "00"));
        }
        assertEquals(List.of(1L, 2L), cookies);
        assertTrue(channel.isOpen());
        channel.finishAndReleaseAll();
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.MAX_VALUE, -2, -1})
    void repliesReachAnExchangeWhoseXidsWrap(int first) {
        var handler = new SwitchHandler(Duration.ofMinutes(1), new OpenFlowCounters(), SwitchWatcher.none());
        var channel = new EmbeddedChannel(handler);
        channel.writeInbound(new Message.Hello(1, 6, 1 << 6));
        var _ = handler.reserveXids(first - handler.reserveXids(0));
        var barrier = new BarrierExchange(handler.reserveXids(BarrierExchange.xids(2)), 2, "two requests");
        handler.begin(barrier);

        channel.writeInbound(new Message.BarrierReply(first + 2));

        assertTrue(barrier.completion().isDone() && channel.isOpen());
        for (Exchange exchange : List.of(
                barrier,
                new BundleExchange(first, first, 1, _ -> ""),
                new ReadExchange(first, 1),
                new QueryExchange(first, 1),
                new PacketExchange(first, 1, 0),
                new MeterExchange(first))) {
            assertTrue(
                    exchange.owns(first) && exchange.owns(first + 1),
                    exchange.getClass().getName());
            assertFalse(
                    exchange.owns(first - 1) || exchange.owns(first + 10),
                    exchange.getClass().getName());
        }
        channel.finishAndReleaseAll();
    }
}
