package io.quorumlb.node.probe;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.state.NodeEffect;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DatapathEchoTest {
    @Test
    void probeThatCannotBeSentDoesNotCountAgainstTheOtherNode() {
        IpAddress loopback = IpAddress.parse("127.0.0.1");
        var echo = new NodeEffect.ProbePeerPath.Echo(
                "qlb-missing", new MacAddress(0x0200_0000_0001L), new MacAddress(0x0200_0000_0002L));

        ProbeAttempt<Boolean> attempt = new DatapathProbe(_ -> new ProbeAttempt.Sent<>(false))
                .probe(new NodeEffect.ProbePeerPath(
                        new NodeId("n2"), loopback, loopback, Optional.of(echo), Duration.ofMillis(300)));

        assertTrue(
                attempt instanceof ProbeAttempt.NotSent<Boolean>(String error)
                        && error.startsWith("cannot probe node n2 on qlb-missing: "),
                attempt::toString);
    }
}
