package io.quorumlb.node.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.report.state.NodeFault;
import org.junit.jupiter.api.Test;

class FaultCodecTest {
    private static final NodeFault FAULT = new NodeFault(
            new NodeFault.Kind(Fitness.BLOCKED, NodeFault.Scope.POOL, 7),
            true,
            "cannot reach be1",
            new NodeFault.Share(25, 50));

    @Test
    void faultSurvivesARoundTrip() {
        assertEquals(FAULT, FaultCodec.fromWire(FaultCodec.toWire(FAULT)));
    }

    @Test
    void unknownScopeIsAPartialFaultOfTheNode() {
        var later = FaultCodec.toWire(FAULT).toBuilder().setScope("rack").build();

        assertEquals(
                NodeFault.Kind.ofNode(Fitness.PARTIAL),
                FaultCodec.fromWire(later).kind());
    }
}
