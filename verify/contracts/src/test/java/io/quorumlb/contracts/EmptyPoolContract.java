package io.quorumlb.contracts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.DualStackFixture.Role;
import io.quorumlb.ovs.testbed.EmptyPoolFixture;
import io.quorumlb.simulated.ovs.Packet;
import io.quorumlb.simulated.ovs.PacketHash;
import io.quorumlb.simulated.ovs.Verdict;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The forwarding contract for listeners whose pool has no eligible members. */
abstract class EmptyPoolContract extends DualStackContract {
    private static final int CLIENTS = 40;

    private void install(SwitchIntent intent) throws Exception {
        try (var datapath = bench().open()) {
            install(datapath, Pipeline.flows(intent));
        }
    }

    private static List<Packet> clients(IpFamily family) {
        var random = new Random(20_261_202);
        return random.ints(CLIENTS, 1024, 65_536)
                .mapToObj(port -> Packet.ip(
                                DualStackFixture.UPLINK,
                                DualStackFixture.ROUTER,
                                DualStackFixture.own(10),
                                DualStackFixture.address(family, 50, 1 + port % 99),
                                DualStackFixture.vip(family, 1),
                                Packet.IPPROTO_TCP)
                        .with(Field.TCP_SRC, port)
                        .with(Field.TCP_DST, 80))
                .toList();
    }

    /** The packet leaves to the owner of its slot in the table, and the member's reply comes from the VIP. */
    private void served(Packet packet, int salt, SlotTable table) throws Exception {
        int slot =
                PacketHash.link(packet.values(), Action.PacketFields.SYMMETRIC_L3L4_UDP, salt, DualStackFixture.SLOTS);
        DualStackFixture.Site member = DualStackFixture.members().get(table.owner(slot) - 1);
        var sent = assertInstanceOf(Verdict.Sent.class, bench().trace(packet), packet::toString)
                .first();
        assertEquals(member.port(), sent.port());
        assertEquals(member.mac(), sent.packet().destinationMac());
        assertEquals(member.address(), sent.packet().destination());
        assertEquals(DualStackFixture.MEMBER_PORT, sent.packet().destinationPort());
        Packet reply = Packet.tcp(
                member.port(),
                member.mac(),
                DualStackFixture.own(member.network()),
                member.address(),
                DualStackFixture.MEMBER_PORT,
                packet.source(),
                packet.sourcePort());
        var returned = assertInstanceOf(Verdict.Sent.class, bench().trace(reply), reply::toString)
                .first();
        assertEquals(DualStackFixture.UPLINK, returned.port());
        assertEquals(packet.destination(), returned.packet().source());
        assertEquals(80, returned.packet().sourcePort());
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(IpFamily.class)
    void emptyPoolDropsAndCountsPackets(IpFamily family) throws Exception {
        for (EmptyPolicy policy : List.of(new EmptyPolicy.Drop(), new EmptyPolicy.Withdraw())) {
            install(EmptyPoolFixture.empty(_ -> policy));
            for (Packet packet : clients(family)) {
                var dropped = assertInstanceOf(Verdict.Dropped.class, bench().trace(packet), packet::toString);
                assertEquals(PipelineTable.SLOTS.id(), dropped.table());
                assertEquals(50, dropped.path().getLast().priority());
            }
        }
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(IpFamily.class)
    void rejectedPacketsGoToNoMemberAndFindNoSlot(IpFamily family) throws Exception {
        install(EmptyPoolFixture.empty(_ -> new EmptyPolicy.Reject()));
        for (Packet packet : clients(family)) {
            var dropped = assertInstanceOf(Verdict.Dropped.class, bench().trace(packet), packet::toString);
            assertEquals(
                    List.of(PipelineTable.INGRESS.id(), PipelineTable.LISTENER.id(), PipelineTable.SLOTS.id()),
                    dropped.path().stream().map(FlowKey::table).toList());
            assertEquals(150, dropped.path().getLast().priority());
        }
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(IpFamily.class)
    void failOpenUsesAllEnabledMembers(IpFamily family) throws Exception {
        install(EmptyPoolFixture.empty(_ -> new EmptyPolicy.FailOpen()));
        for (Packet packet : clients(family)) {
            served(packet, DualStackFixture.pool(family, Role.PORTS), DualStackFixture.table(family, Role.PORTS));
        }
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(IpFamily.class)
    void fallbackPoolUsesItsOwnSlots(IpFamily family) throws Exception {
        install(EmptyPoolFixture.empty(EmptyPoolFixture::fallback));
        for (Packet packet : clients(family)) {
            served(
                    packet,
                    DualStackFixture.pool(family, Role.ALL_PORTS),
                    DualStackFixture.table(family, Role.ALL_PORTS));
        }
    }
}
