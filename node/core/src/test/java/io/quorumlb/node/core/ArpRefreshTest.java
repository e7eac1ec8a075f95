package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.ovs.packet.ArpFrame;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The advertisements that an owner repeats every minute. */
@Tag("slow")
class ArpRefreshTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final OwnedVipCluster cluster = new OwnedVipCluster();
    private final SimCluster sim = cluster.sim;

    /** Returns the address of each gratuitous ARP request that n3 sends in the given time, sorted. */
    private List<String> advertisedDuring(Duration time) {
        sim.forget();
        sim.run(time);
        return sim.node(N3).wanted(NodeEffect.SendFrames.class).stream()
                .flatMap(send -> send.frames().stream())
                .flatMap(frame ->
                        frame instanceof ArpFrame arp && arp.equals(ArpFrame.announcement(arp.source(), arp.sender()))
                                ? Stream.of(arp.sender().toString())
                                : Stream.empty())
                .sorted()
                .toList();
    }

    @Test
    void ownerRepeatsEachOfItsAddressesAboutOnceAMinute() {
        cluster.resolveMembers(N3);
        for (int round = 0; round < 2; round++) {
            // A repeat that waits for the budget delays the cycle.
            List<String> sent = advertisedDuring(MINUTE.plusSeconds(15));
            assertEquals(Set.of("10.20.0.253", "10.30.0.253", "10.30.0.53"), Set.copyOf(sent));
            assertTrue(sent.size() <= 6, sent::toString);
        }
    }

    @Test
    void manyAddressesTakeTurnsEveryTwoSeconds() {
        sim.log.operator(new Command.UpdatePool("app", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        List<IpAddress> vips = IntStream.range(60, 72)
                .mapToObj(host -> IpAddress.parse("10.30.0." + host))
                .toList();
        vips.forEach(cluster::addListener);
        sim.log.operator(new Command.AssignVips(
                vips.stream().map(vip -> VipAssignment.move(vip, N3)).toList(), "test"));
        sim.run(Duration.ofSeconds(30));
        sim.log.loseLeader();
        assertEquals(List.of(), advertisedDuring(Duration.ofSeconds(2)));
        sim.log.elect(N1);

        // Each of the three forms has a cycle of 30 s.
        Set<String> seen = new TreeSet<>();
        for (int second = 0; second < 100; second++) {
            List<String> sent = advertisedDuring(Duration.ofSeconds(1));
            assertTrue(sent.size() <= 1, sent::toString);
            seen.addAll(sent);
        }
        assertEquals(15, seen.size());
    }

    @Test
    void isolatedOwnerIsSilent() {
        cluster.isolate(N3);
        sim.run(Duration.ofSeconds(1));

        assertEquals(List.of(), advertisedDuring(MINUTE));
    }

    @Test
    void ownerThatLacksACommittedEntryIsSilent() {
        cluster.move(OwnedVipCluster.OF_N3, N1);
        sim.log.cutOff.add(N3);
        sim.log.operator(Command.setMemberWeight("app", "app1", 2));
        sim.run(Duration.ofSeconds(2));

        assertEquals(List.of(), advertisedDuring(MINUTE));
    }
}
