package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.TransferLeadershipResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The results that lbctl reports when its own start is slow, or a response is lost. */
class BusyHostTest {
    private final FakeNode first = new FakeNode();
    private final FakeNode second = new FakeNode().answers("GetClusterStatus", Samples.converged());

    /** An empty environment whose first read takes long, like the start of a client on a busy host. */
    private static final class SlowEnvironment extends AbstractMap<String, String> {
        private Duration delay = Duration.ofMillis(600);

        @Override
        public Set<Entry<String, String>> entrySet() {
            LockSupport.parkNanos(delay.toNanos());
            delay = Duration.ZERO;
            return Set.of();
        }
    }

    @AfterEach
    void stop() {
        first.close();
        second.close();
    }

    private CommandResult atBoth(String line) {
        return CommandResult.line(
                "--endpoints %s,%s --timeout 10m %s".formatted(first.endpoint(), second.endpoint(), line));
    }

    @Test
    void slowStartDoesNotUseUpTheTimeout() throws IOException {
        try (var frozen = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            var printed = new ByteArrayOutputStream();
            var stream = new PrintStream(printed, true, StandardCharsets.UTF_8);
            String endpoint = "127.0.0.1:" + frozen.getLocalPort();
            int status = Lbctl.run(
                    new String[] {"cluster", "status", "--timeout", "600ms", "--endpoints", endpoint},
                    new Console(stream, stream, Console.Colour.OFF, new SlowEnvironment()));
            String message = printed.toString(StandardCharsets.UTF_8);
            assertEquals(ExitCode.UNKNOWN.status(), status, message);
            assertTrue(message.contains(endpoint + " no response within "), message);
        }
    }

    @Test
    void tinyTimeoutBlamesNoNode() {
        first.neverAnswers("GetClusterStatus");
        CommandResult ran =
                CommandResult.at(first, "cluster status --timeout 1ms").endsWith(ExitCode.UNKNOWN);
        assertEquals("lbctl: timed out after 1ms; raise --timeout\n", ran.err());
    }

    @Test
    void transferWhoseResponseIsLostIsVerified() {
        first.breaksOff("TransferLeadership");
        second.fails("TransferLeadership", Status.FAILED_PRECONDITION.withDescription("a transfer is in progress"));
        atBoth("cluster transfer-leader n1").endsWith(ExitCode.SUCCESS).writes("n1 is the leader\n");
    }

    @Test
    void transferThatCannotBeVerifiedIsUnknown() {
        first.breaksOff("TransferLeadership");
        second.fails("TransferLeadership", Status.FAILED_PRECONDITION.withDescription("a transfer is in progress"));
        CommandResult ran =
                atBoth("cluster transfer-leader n2").endsWith(ExitCode.UNKNOWN).prints("the outcome is unknown");
        assertFalse(ran.err().contains("no node is available"), ran.err());
    }

    @Test
    void transferToAnyNodeIsNotRepeated() {
        first.breaksOff("TransferLeadership");
        atBoth("cluster transfer-leader").endsWith(ExitCode.UNKNOWN).prints("the request may still take effect");
        assertEquals(List.of(), second.requests());
    }

    @Test
    void transferThatEndsWithoutALeaderIsUnknown() {
        first.answers("TransferLeadership", TransferLeadershipResponse.getDefaultInstance());
        atBoth("cluster transfer-leader n2").endsWith(ExitCode.UNKNOWN);
    }
}
