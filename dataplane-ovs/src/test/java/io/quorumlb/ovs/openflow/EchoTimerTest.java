package io.quorumlb.ovs.openflow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EchoTimerTest {
    private final MockTicker ticker = Ticker.newMockTicker();
    private final List<Long> idleAtMillis = new ArrayList<>();
    private Duration interval = Duration.ofMillis(500);

    private final EmbeddedChannel channel = EmbeddedChannel.builder()
            .ticker(ticker)
            .handlers(new EchoTimer(() -> interval), new ChannelInboundHandlerAdapter() {
                @Override
                public void userEventTriggered(ChannelHandlerContext context, Object event) {
                    idleAtMillis.add(TimeUnit.NANOSECONDS.toMillis(ticker.nanoTime()));
                }
            })
            .build();

    private void pass(int millis) {
        for (int passed = 0; passed < millis; passed += 10) {
            ticker.advanceMillis(10);
            channel.runPendingTasks();
        }
    }

    @Test
    void aMessagePostponesTheEventsAndANewIntervalAppliesFromTheNext() {
        pass(300);
        channel.writeInbound("message");
        pass(760);
        interval = Duration.ofMillis(200);
        pass(440);

        assertEquals(List.of(800L, 1_050L, 1_300L, 1_400L, 1_500L), idleAtMillis);
        channel.finishAndReleaseAll();
    }
}
