package io.quorumlb.ovs.pipeline.claim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.RetainedFlows;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.testbed.FlatFixture;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The flows of a shared link and of owned VIPs. */
class OwnedVipFlowsTest {
    private static final int POOL = 7;

    private static SwitchIntent intent(IpFamily family, int owner) {
        return FlatFixture.intent(
                1,
                FlatFixture.ownership(1, owner, owner),
                List.of(TestIntents.listener(1, POOL, FlatFixture.vip(family), Traffic.port(Protocol.TCP, 80))),
                List.of(FlatFixture.pool(POOL, Forwarding.NAT, family, 8080, 1, 2)));
    }

    @ParameterizedTest
    @EnumSource
    void hostAddressesDoNotAffectTheFlowsOfASharedLink(IpFamily family) {
        String host = FlatFixture.node(family, 1).toString();

        assertEquals(
                List.of(),
                Pipeline.flows(intent(family, 1)).stream()
                        .filter(flow -> flow.toString().contains(host))
                        .toList());
    }

    @ParameterizedTest
    @EnumSource
    void retainedListenerDoesNotKeepTheResponderOfAVipThatHasMoved(IpFamily family) {
        SwitchIntent moved = intent(family, 2);
        var retained = new RetainedFlows(new TreeSet<>(Set.of(POOL)), moved.listeners());

        List<Flow> merged =
                retained.merge(Pipeline.flows(moved.with(List.of(), List.of())), Pipeline.flows(intent(family, 1)));

        assertEquals(Set.copyOf(Pipeline.flows(moved)), Set.copyOf(merged));
    }
}
