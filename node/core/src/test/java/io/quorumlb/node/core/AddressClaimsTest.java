package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.network.state.NeighbourView;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.NeighbourEntry;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import io.quorumlb.ovs.packet.NeighbourUpdate.Origin;
import io.quorumlb.testing.SeededTest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class AddressClaimsTest {
    private static final Ipv4Address BE1 =
            ClusterFixture.key(ClusterFixture.BE1).ipv4().orElseThrow();
    private static final MacAddress OLD = ClusterFixture.mac(ClusterFixture.BE1);
    private static final MacAddress NEW = MacAddress.parse("02:00:00:00:99:99");
    private static final Duration LIMIT = Duration.ofSeconds(3);

    private final SimCluster cluster = SimCluster.converged();
    private final NodeDriver n2 = cluster.node(ClusterFixture.N2);

    @BeforeEach
    void theMemberAnswers() {
        answers(OLD);
        cluster.run(Duration.ofSeconds(3));
        n2.forget();
    }

    private void answers(MacAddress... hosts) {
        n2.hosts.put(BE1, List.of(hosts));
    }

    private void hears(MacAddress mac, Origin origin) {
        n2.deliver(new NodeEvent.NeighbourUpdates(List.of(new NeighbourUpdate("p2", BE1, mac, origin))));
    }

    private boolean sendsTo(MacAddress mac) {
        return n2.ovs.flows.toString().contains(mac.toString());
    }

    private NeighbourView view() {
        return n2.state().neighbours(cluster.now()).stream()
                .filter(known -> known.key().address().equals(BE1))
                .findFirst()
                .orElseThrow();
    }

    private long reported(String code) {
        return n2.wanted(NodeEffect.LogEvent.class).stream()
                .filter(logged -> logged.code().equals(code))
                .count();
    }

    @Test
    void respondingHostIsReachableAndLearnedFromTheNetwork() {
        assertEquals(NeighbourView.State.REACHABLE, view().state());
        assertEquals(NeighbourView.Source.NETWORK, view().source());
        // The four probed members are polled two per second, and may wait a second for the budget.
        Duration age = view().confirmed().orElseThrow();
        assertTrue(age.compareTo(Duration.ofMillis(3100)) < 0, age::toString);
        assertTrue(sendsTo(OLD));
    }

    @Test
    void silentMoveIsFollowedAndUpdatesTheKernel() {
        answers(NEW);
        n2.silent.add(ClusterFixture.BE1);
        Duration took = cluster.until(() -> sendsTo(NEW), LIMIT);
        n2.silent.clear();
        assertTrue(took.compareTo(Duration.ofMillis(1800)) < 0, took::toString);
        assertEquals(
                List.of(new NodeEffect.CorrectNeighbour(
                        new NeighbourEntry("p2", BE1, NEW, NeighbourEntry.Lifetime.DYNAMIC))),
                n2.wanted(NodeEffect.CorrectNeighbour.class).stream()
                        .filter(effect -> effect.entries().getFirst().lifetime() != NeighbourEntry.Lifetime.RENEWED)
                        .toList());
        cluster.run(LIMIT);
        assertEquals(1, reported("neighbour-changed"));
        assertEquals(
                List.of("neighbour MAC address changed address=10.20.0.2 interface=p2 from=%s to=%s heard_from=NETWORK"
                        .formatted(OLD, NEW)),
                n2.logged("neighbour MAC address changed"));
        assertEquals(0, reported("neighbour-conflict"));
        assertEquals(1, n2.state().neighbourChanges());
    }

    @Test
    void announcementIsFollowedOnceTheOldHostFailsToRespond() {
        cluster.run(Duration.ofMillis(620));
        answers(NEW);
        hears(NEW, Origin.NETWORK);
        Duration took = cluster.until(() -> sendsTo(NEW), LIMIT);
        assertTrue(took.compareTo(Duration.ofMillis(1100)) < 0, took::toString);
    }

    @Test
    void falseAnnouncementIsIgnoredWhileTheHostResponds() {
        for (int i = 0; i < 20; i++) {
            hears(new MacAddress(NEW.value() + i), Origin.NETWORK);
            cluster.run(Duration.ofMillis(140));
        }
        assertTrue(sendsTo(OLD));
        assertEquals(0, reported("neighbour-changed"));
        long questions = n2.wanted(NodeEffect.ResolveNeighbours.class).stream()
                .flatMap(requested -> requested.requests().stream())
                .filter(question -> question.target().equals(BE1))
                .count();
        assertTrue(questions <= 7, "claims cannot make the node ask more than twice a second: " + questions);
    }

    @Test
    void unprobedHostIsNeitherSilentNorReplaced() {
        n2.error = Optional.of("no buffer space");
        for (int i = 0; i < 20; i++) {
            hears(NEW, Origin.NETWORK);
            cluster.run(Duration.ofMillis(300));
        }
        assertTrue(sendsTo(OLD));
        assertEquals(0, reported("neighbour-changed"));
        assertEquals(NeighbourView.State.REACHABLE, view().state());
        n2.error = Optional.empty();
        answers(NEW);
        hears(NEW, Origin.NETWORK);
        // The requests that could not be sent have used up the budget.
        cluster.until(() -> sendsTo(NEW), LIMIT.plusSeconds(1));
    }

    @Test
    void duplicateAddressIsReportedOnceAndTheCurrentHostIsKept() {
        answers(OLD, NEW);
        cluster.run(Duration.ofSeconds(20));
        assertTrue(sendsTo(OLD));
        assertEquals(1, reported("neighbour-conflict"));
        assertEquals(NeighbourView.State.CONFLICT, view().state());
        assertEquals(Optional.of(NEW), view().other());
        answers(NEW);
        cluster.until(() -> sendsTo(NEW), LIMIT);
        assertEquals(NeighbourView.State.REACHABLE, view().state());
    }

    @Test
    void unresponsiveHostKeepsItsAddressAndIsMarkedSilent() {
        n2.hosts.remove(BE1);
        cluster.run(Duration.ofSeconds(10));
        assertTrue(sendsTo(OLD));
        assertEquals(NeighbourView.State.SILENT, view().state());
    }

    @Test
    void wrongKernelEntryIsCorrectedWhileTheHostResponds() {
        n2.neighbours("p2", macs -> macs.put(BE1, NEW));
        cluster.until(() -> OLD.equals(kernelsBe1()), LIMIT);
        assertTrue(sendsTo(OLD));
    }

    @Test
    void kernelEntryIsUsedAfterLongSilence() {
        n2.hosts.remove(BE1);
        cluster.run(Duration.ofSeconds(31));
        n2.neighbours("p2", macs -> macs.put(BE1, NEW));
        cluster.until(() -> sendsTo(NEW), LIMIT);
        assertEquals(NeighbourView.Source.KERNEL, view().source());
    }

    @Test
    void unwatchedAddressesAreNotStored() {
        NodeState before = n2.state();
        n2.deliver(new NodeEvent.NeighbourUpdates(LongStream.range(0, 5000)
                .mapToObj(i -> new NeighbourUpdate(
                        "p2", new Ipv4Address(0x0a140100 + (int) i), new MacAddress(i + 1), Origin.NETWORK))
                .toList()));
        cluster.run(Duration.ofMillis(100));
        assertEquals(
                before.neighbours(before.steppedAt()).size(),
                n2.state().neighbours(cluster.now()).size());
    }

    @Test
    void staticMacAddressIsUsedAndAMismatchIsLoggedOnce() {
        cluster.log.operator(Command.setMemberMac("web", "be1", Optional.of(new MacAddress(NEW.value()))));
        cluster.until(() -> sendsTo(NEW), LIMIT);
        cluster.run(Duration.ofSeconds(5));
        assertEquals(1, reported("static-neighbour-differs"));
        assertEquals(NeighbourView.Source.STATIC, view().source());
        assertEquals(NeighbourView.State.DIFFERS, view().state());
        assertEquals(Optional.of(OLD), view().other());
        assertEquals(NEW, kernelsBe1(), "the kernel follows");
        cluster.log.operator(Command.setMemberMac("web", "be1", Optional.empty()));
        cluster.until(() -> sendsTo(OLD), LIMIT);
        assertFalse(sendsTo(NEW));
        assertEquals(NeighbourView.State.REACHABLE, view().state());
    }

    @Test
    void failedProbeTriggersResolutionAtOnce() {
        n2.forget();
        n2.answering.remove(ClusterFixture.BE1);
        MonotonicTime before = cluster.now();
        cluster.until(() -> reported("member-suspect") == 1, LIMIT);
        Duration failed = cluster.now().since(before);
        cluster.run(Duration.ofMillis(540));
        assertTrue(
                n2.wanted(NodeEffect.ResolveNeighbours.class).stream()
                        .flatMap(requested -> requested.requests().stream())
                        .anyMatch(question -> question.target().equals(BE1)),
                () -> "failed after " + failed);
    }

    /** Whatever is said: an address is never lost, is one that was said, and is the station's that alone answers. */
    @SeededTest(40)
    void onlyRespondingHostIsSelected(long seed) {
        var random = new Random(seed);
        for (int round = 0; round < 15; round++) {
            switch (random.nextInt(4)) {
                case 0 -> answers(new MacAddress(NEW.value() + random.nextInt(3)));
                case 1 -> answers(OLD, NEW);
                case 2 -> n2.hosts.remove(BE1);
                default ->
                    hears(
                            new MacAddress(NEW.value() + random.nextInt(5)),
                            random.nextBoolean() ? Origin.NETWORK : Origin.KERNEL);
            }
            cluster.run(Duration.ofMillis(20 + random.nextInt(900)));
            long used = view().mac().orElseThrow().value();
            assertTrue(used == OLD.value() || (used >= NEW.value() && used < NEW.value() + 5));
        }
        MacAddress last = new MacAddress(NEW.value() + random.nextInt(3));
        answers(last);
        cluster.run(LIMIT);
        assertEquals(Optional.of(last), view().mac());
        assertTrue(sendsTo(last));
    }

    private MacAddress kernelsBe1() {
        return Optional.ofNullable(n2.network.neighbours().get("p2"))
                .map(macs -> macs.get(BE1))
                .orElseThrow();
    }
}
