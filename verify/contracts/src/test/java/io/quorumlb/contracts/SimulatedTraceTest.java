package io.quorumlb.contracts;

import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;
import io.quorumlb.ovs.pipeline.trace.TrackingTraceTest;
import io.quorumlb.simulated.ovs.SimulatedSwitch;
import io.quorumlb.simulated.ovs.SimulatedTrace;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Traces the cases of {@link TrackingTraceTest} through the simulated switch. */
class SimulatedTraceTest {
    @ParameterizedTest
    @EnumSource(SlotFunction.class)
    void traceAgreesWithThePrediction(SlotFunction function) throws DatapathException {
        for (TrackingTraceTest.Case tested : TrackingTraceTest.cases()) {
            var model = new SimulatedSwitch(
                    SwitchHarness.OURS,
                    IntStream.rangeClosed(1, 4)
                            .mapToObj(port -> new SwitchPort(port, "p" + port, new MacAddress(port)))
                            .toList());
            SwitchIntent intent = tested.intent().withSlotFunction(function);
            SwitchSnapshot empty = model.readBack();
            model.install(FlowDelta.between(empty.ownFlows(), Pipeline.flows(intent))
                    .withGroups(empty.groups(), SlotFunctions.groups(intent)));
            for (Tuple packet : tested.packets()) {
                tested.check(intent, packet, SimulatedTrace.of(model, intent, packet));
            }
        }
    }
}
