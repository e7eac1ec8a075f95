package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.ListVipsResponse;
import io.quorumlb.proto.v1.RebalanceVipsResponse;
import io.quorumlb.proto.v1.Vip;
import io.quorumlb.proto.v1.VipState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the arguments and timeouts of {@code vip move} and {@code vip rebalance}. */
class VipCommandsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "move 192.0.2.50:80 n2 | '192.0.2.50:80' must not have a port; write 192.0.2.50",
                "move n2 192.0.2.50 | 'n2' is a name; give an IP address",
                "rebalance --wait gone | use committed or installed"
            },
            quoteCharacter = '"')
    void invalidArgumentsFailBeforeAnyRequest(String arguments, String message) {
        try (var node = new FakeNode()) {
            CommandResult.at(node, "vip " + arguments).endsWith(ExitCode.USAGE).prints(message);
            assertEquals(List.of(), node.requests());
        }
    }

    @Test
    @Tag("slow")
    void rebalanceOutlastsANodeThatWaitsForADeadPeer() {
        try (var first = new FakeNode();
                var second = new FakeNode();
                var third = new FakeNode()) {
            first.answersAfter(Duration.ofSeconds(2), "RebalanceVips", RebalanceVipsResponse.getDefaultInstance())
                    .answers("ListVips", ListVipsResponse.getDefaultInstance());
            CommandResult.line("vip rebalance --endpoints "
                            + String.join(",", first.endpoint(), second.endpoint(), third.endpoint()))
                    .endsWith(ExitCode.SUCCESS);
            assertEquals(List.of(), second.requests());
        }
    }

    @Test
    void repeatedRebalanceStillFailsWhileAVipIsUnanswered() {
        try (var node = new FakeNode()) {
            var vip = Vip.newBuilder().setAddress("192.0.2.50").setOwner("n2").setState(VipState.VIP_STATE_UNANSWERED);
            node.answers("RebalanceVips", RebalanceVipsResponse.getDefaultInstance())
                    .answers(
                            "ListVips",
                            ListVipsResponse.newBuilder().addVips(vip).build());

            CommandResult.at(node, "vip rebalance --timeout 2s")
                    .endsWith(ExitCode.FAILURE)
                    .prints("n2 does not answer for 192.0.2.50");
        }
    }
}
