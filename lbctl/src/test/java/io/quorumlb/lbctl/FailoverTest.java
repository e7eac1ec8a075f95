package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.grpc.Status;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.DrainMemberResponse;
import io.quorumlb.proto.v1.GetCountersResponse;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class FailoverTest {
    private final FakeNode first = new FakeNode();
    private final FakeNode second = new FakeNode()
            .answers("GetClusterStatus", Samples.converged())
            .answers(
                    "DrainMember",
                    DrainMemberResponse.newBuilder().setRevision(18).build())
            .answers(
                    "WaitForGeneration",
                    WaitForGenerationResponse.newBuilder()
                            .setProven(true)
                            .setGeneration(6)
                            .addProvenBy("n2")
                            .build());

    @AfterEach
    void stop() {
        first.close();
        second.close();
    }

    private CommandResult atBoth(String line) {
        return CommandResult.line("--endpoints %s,%s %s".formatted(first.endpoint(), second.endpoint(), line));
    }

    @Test
    void deadEndpointIsPassedOver() {
        String dead = first.endpoint();
        first.close();
        CommandResult.line("--endpoints %s,%s cluster status".formatted(dead, second.endpoint()))
                .endsWith(ExitCode.SUCCESS)
                .prints("lbctl: %s connection refused; trying the next node\n".formatted(dead))
                .writesGolden("converged.txt");
    }

    @Test
    void longPollDoesNotTriggerAFailover() {
        first.answers(
                        "DrainMember",
                        DrainMemberResponse.newBuilder().setRevision(18).build())
                .answersAfter(
                        Duration.ofMillis(1100),
                        "WaitForGeneration",
                        WaitForGenerationResponse.newBuilder()
                                .setProven(true)
                                .setGeneration(6)
                                .addProvenBy("n1")
                                .build());
        CommandResult ran = atBoth("member drain web/be1").endsWith(ExitCode.SUCCESS);
        assertFalse(ran.err().contains("trying the next node"), ran.err());
    }

    @Test
    void allAddressesOfANameAreTried() {
        String port = second.endpoint().substring("127.0.0.1:".length());
        CommandResult.line("--endpoints %s:%s cluster status".formatted(SeveralAddresses.NAME, port))
                .endsWith(ExitCode.SUCCESS)
                .writesGolden("converged.txt");
        second.fails("ListPools", Status.UNAVAILABLE.withDescription("no leader is known"));
        CommandResult.line("--endpoints %s:%s pool list".formatted(SeveralAddresses.NAME, port))
                .endsWith(ExitCode.UNKNOWN)
                .prints("no leader is known");
        assertEquals(2, second.requests().size(), "each command tries each address once");
    }

    @Test
    void deadEndpointIsPassedOverByWritesToo() {
        second.answers("GetCounters", GetCountersResponse.getDefaultInstance());
        String dead = first.endpoint();
        first.close();
        CommandResult ran = CommandResult.line(
                        "--endpoints %s,%s member drain web/be1".formatted(dead, second.endpoint()))
                .endsWith(ExitCode.SUCCESS);
        assertEquals(1, ran.err().split("trying the next node", -1).length - 1, ran.err());
    }

    @Test
    void frozenNodeIsPassedOver() throws IOException {
        // Its kernel still completes the handshake, but nobody reads what comes.
        try (var frozen = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            String endpoint = "127.0.0.1:" + frozen.getLocalPort();
            CommandResult.line("--endpoints %s,%s --timeout 2s member drain web/be1"
                            .formatted(endpoint, second.endpoint()))
                    .endsWith(ExitCode.SUCCESS)
                    .prints(endpoint + " no response within ");
        }
    }

    @Test
    void allEndpointsDeadIsUnknownAndListsThem() {
        String dead = first.endpoint();
        first.close();
        CommandResult.line("cluster status --endpoints %s,nosuch.invalid:7403".formatted(dead))
                .endsWith(ExitCode.UNKNOWN)
                .prints("no node is available: %s connection refused, nosuch.invalid:7403 unknown host".formatted(dead))
                .writes("");
    }

    @Test
    void writeThatANodeCannotServeGoesToTheNext() {
        first.fails("DrainMember", Status.UNAVAILABLE.withDescription("no leader is known"));
        atBoth("member drain web/be1 --wait committed")
                .endsWith(ExitCode.SUCCESS)
                .prints("no leader is known; trying the next node")
                .writes("web/be1 drained, revision 18\n");
    }

    @Test
    void writeWithUnknownOutcomeIsRetriedWithTheSameId() {
        first.breaksOff("DrainMember");
        atBoth("member drain web/be1 --wait committed")
                .endsWith(ExitCode.SUCCESS)
                .prints("connection closed before the response arrived; trying the next node")
                .writes("web/be1 drained, revision 18\n");
        assertEquals(1, ids().size(), () -> "of both nodes: " + ids());
        assertEquals(1, first.requests().size());
        assertEquals(1, second.requests().size());
    }

    @Test
    void writeWithoutAnAnswerLeavesTimeForTheNextNode() {
        first.neverAnswers("DrainMember");
        atBoth("member drain web/be1 --wait committed --timeout 4s")
                .endsWith(ExitCode.SUCCESS)
                .prints("trying the next node");
        assertEquals(1, ids().size(), () -> "of both nodes: " + ids());
    }

    @Test
    void unansweredWriteHasAnUnknownOutcome() {
        second.breaksOff("EnableMember");
        first.breaksOff("EnableMember");
        atBoth("member enable web/be1").endsWith(ExitCode.UNKNOWN).prints("the write may still be committed");
    }

    @Test
    void eachWriteHasAnIdOfItsOwn() {
        String line = "--endpoints %s member drain web/be1 --wait committed".formatted(second.endpoint());
        CommandResult.line(line).endsWith(ExitCode.SUCCESS);
        CommandResult.line(line).endsWith(ExitCode.SUCCESS);
        assertEquals(2, second.requests().size());
        assertEquals(2, ids().size(), () -> "of both writes: " + ids());
    }

    private SortedSet<String> ids() {
        SortedSet<String> ids = new TreeSet<>(first.requestIds());
        ids.addAll(second.requestIds());
        return ids;
    }

    @Test
    void readIsRepeatedWheneverNoAnswerComes() {
        first.breaksOff("GetClusterStatus");
        atBoth("cluster status")
                .endsWith(ExitCode.SUCCESS)
                .prints("connection closed before the response arrived; trying the next node");
    }

    @Test
    void slowReadLeavesTimeForTheNextNode() {
        first.neverAnswers("GetClusterStatus");
        atBoth("cluster status --timeout 1s").endsWith(ExitCode.SUCCESS).prints("trying the next node");
    }

    @Test
    void rejectionIsNotRetried() {
        first.fails("GetClusterStatus", Status.PERMISSION_DENIED.withDescription("viewers only"));
        atBoth("cluster status").endsWith(ExitCode.FAILURE).prints("rejected: viewers only");
        assertEquals(0, second.requests().size());
    }
}
