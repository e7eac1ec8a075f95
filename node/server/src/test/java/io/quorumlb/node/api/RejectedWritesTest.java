package io.quorumlb.node.api;

import static io.quorumlb.node.api.ApiCalls.call;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A write that breaks a limit is rejected before it reaches the Raft log. */
@Tag("slow")
class RejectedWritesTest {
    private static String prefixes(String field, int first, int count) {
        return IntStream.range(first, first + count)
                .mapToObj(i -> "%s: '10.%d.%d.%d'".formatted(field, i >> 16, (i >> 8) & 255, i & 255))
                .collect(Collectors.joining(" "));
    }

    private final StandaloneNode node = StandaloneNode.leading();

    RejectedWritesTest() throws IOException {}

    @AfterEach
    void close() {
        node.close();
    }

    private void assertRejected(String expected, String method, String request) {
        int proposed = node.log.proposed().size();
        String message =
                String.valueOf(assertThrows(StatusRuntimeException.class, () -> call(node.channel, method, request))
                        .getMessage());
        assertTrue(message.contains(expected), message);
        assertEquals(proposed, node.log.proposed().size(), method);
    }

    @Test
    void prefixListsAreMeasuredFirst() throws InterruptedException {
        awaitLeader();
        String create = "prefix_list { name: 'a' %s }";
        assertRejected(
                "would have 20000 prefixes", "CreatePrefixList", create.formatted(prefixes("prefixes", 0, 20_000)));
        call(node.channel, "CreatePrefixList", create.formatted(prefixes("prefixes", 0, 10_000)));
        assertRejected("would have 10001 prefixes", "UpdatePrefixList", "name: 'a' " + prefixes("add", 10_000, 1));
        assertRejected("does not exist", "UpdatePrefixList", "name: 'b' " + prefixes("add", 0, 20_000));
    }

    @Test
    void otherLimitsAreCheckedFirstAndARetryStillSucceeds() throws InterruptedException {
        awaitLeader();
        String create = "pool { name: 'p%1$d' slots: 65536 } options { request_id: 'r%1$d' }";
        for (int i = 0; i < 8; i++) {
            call(node.channel, "CreatePool", create.formatted(i));
        }
        assertRejected("at most 524288 are allowed", "CreatePool", create.formatted(8));
        call(node.channel, "CreatePool", create.formatted(7));
        assertRejected(
                "100000 characters",
                "HoldMember",
                "pool: 'p0' member: 'm' held_as: HELD_AS_UP duration_millis: 9000 reason: '%s'"
                        .formatted("x".repeat(100_000)));
    }

    private void awaitLeader() throws InterruptedException {
        assertTrue(node.watch.await(state -> state.leader().isPresent(), Duration.ofSeconds(60)));
    }
}
