package io.quorumlb.ovs.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.nat.NatFlows;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** If a listener reaches the same servers through two pools, exactly one pool translates their replies. */
class ServerInTwoPoolsTest {
    private static final int SECOND = 2;
    private static final Traffic HTTP = Traffic.port(Protocol.TCP, 80);

    private final SwitchIntent lab = LabIntent.allUp(1);
    private final ServedPool first = lab.pools().getFirst();
    private final ServedListener moved =
            TestIntents.listener(1, SECOND, LabIntent.VIP, HTTP).with(TrackingFixture.movedFrom(first.id(), SECOND));

    @Test
    void newPoolTranslatesDuringAHandover() {
        assertEquals(List.of(SECOND), translatingPools(moved, Forwarding.NAT));
    }

    @Test
    void formerPoolTranslatesIfTheNewOneReturnsDirectly() {
        assertEquals(List.of(first.id()), translatingPools(moved.with(Forwarding.TUNNEL), Forwarding.TUNNEL));
    }

    @Test
    void ownPoolTranslatesForItsFallbackPool() {
        var listener = new ServedListener(
                1,
                first.id(),
                LabIntent.VIP,
                HTTP,
                HashFields.FIVE_TUPLE,
                new EmptyPolicy.FallbackPool("second"),
                Optional.of(SECOND),
                false);
        assertEquals(List.of(first.id()), translatingPools(listener, Forwarding.NAT));
    }

    /** Builds each pool's flows alone, as a partial install does. */
    private List<Integer> translatingPools(ServedListener listener, Forwarding secondMode) {
        List<ServedMember> sameServers = first.members().stream()
                .map(member -> new ServedMember(
                        member.id() + 100, member.address(), member.port(), member.segment(), member.mac()))
                .toList();
        ServedPool second = TestIntents.pool(SECOND, 1, first.digest(), first.table(), sameServers)
                .with(secondMode);
        SwitchIntent intent = lab.with(List.of(listener), List.of(first, second));
        return intent.pools().stream()
                .filter(pool -> pool.forwarding() == Forwarding.NAT)
                .filter(pool -> {
                    var flows = new FlowList();
                    new NatFlows(intent, flows).addPool(pool, List.of(listener));
                    return flows.uses(PipelineTable.UN_DNAT);
                })
                .map(ServedPool::id)
                .toList();
    }
}
