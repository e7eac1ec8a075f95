package io.quorumlb.ovs.unixctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.json.JsonObjectDecoder;
import io.quorumlb.testing.Captures;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Any input from the control socket gives the waiting call either a response or an error. */
class ReplyFuzzTest extends FuzzTarget {
    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(FuzzCase.of(
                "reply",
                () -> FuzzCase.utf8(
                        "{\"id\":1,\"result\":\"a\\tb\\n\",\"error\":null}",
                        "{\"id\":1,\"result\":null,\"error\":\"no such bridge\"}",
                        Captures.lines("unixctl-3.1.json").get(2)),
                input -> FuzzCase.present(Optional.of(input).filter(ReplyFuzzTest::answers))));
    }

    private static boolean answers(byte[] bytes) {
        var handler = new ReplyHandler();
        var answer = handler.expect(1);
        var channel = new EmbeddedChannel(new JsonObjectDecoder(UnixControl.REPLY_BYTES_MAX), handler);
        channel.writeInbound(Unpooled.copiedBuffer(bytes));
        channel.finishAndReleaseAll();
        assertTrue(answer.isDone(), "the call waits for ever");
        try {
            return answer.join().id() == 1;
        } catch (CompletionException failed) {
            assertInstanceOf(IOException.class, failed.getCause());
            return false;
        }
    }

    /** A reply is a number and two texts: nesting is refused before it becomes a tree of objects many times its size. */
    @Test
    void aReplyIsFlat() {
        String nested = "[" + "[],".repeat(100_000) + "[]]";
        assertEquals(
                false,
                answers(("{\"id\":1,\"error\":null,\"result\":" + nested + "}").getBytes(StandardCharsets.UTF_8)));
        String deep = "[".repeat(100_000) + "]".repeat(100_000);
        assertEquals(
                false, answers(("{\"id\":1,\"error\":null,\"result\":" + deep + "}").getBytes(StandardCharsets.UTF_8)));
    }
}
