package io.quorumlb.kube.reconcile;

import static io.quorumlb.kube.reconcile.Specs.spec;
import static io.quorumlb.kube.reconcile.Specs.tcp;
import static io.quorumlb.kube.reconcile.Specs.udp;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.client.RejectedException;
import io.quorumlb.kube.model.KubeEvent;
import io.quorumlb.kube.model.KubeService;
import io.quorumlb.kube.model.PublishedStatus;
import io.quorumlb.kube.model.PublishedStatus.Ingress;
import io.quorumlb.kube.model.PublishedStatus.IpMode;
import io.quorumlb.kube.model.ServiceSpec;
import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.LoadBalancerState;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Site;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@ResourceLock(DevCluster.LOCK)
class ReconcilerTest {
    @RegisterExtension
    static final DevCluster CLUSTER = new DevCluster();

    private final Scenario scenario = CLUSTER.scenario();

    private List<String> listeners() {
        return scenario.objects().getListenersList().stream()
                .map(listener -> "%s %s %s:%d"
                        .formatted(listener.getName(), listener.getVip(), listener.getPool(), listener.getMemberPort()))
                .toList();
    }

    private List<String> members() {
        return scenario.objects().getMembersList().stream()
                .map(member ->
                        member.getName() + (member.getAdmin() == AdminState.ADMIN_STATE_DRAINED ? " drained" : ""))
                .toList();
    }

    private List<String> stepNames() {
        return scenario.steps.stream()
                .map(step -> step.getClass().getSimpleName())
                .toList();
    }

    @Test
    void finalizerEnclosesTheObjectsAndVerificationPrecedesTheStatus() {
        scenario.apply("web", spec());
        assertEquals(List.of("AddFinalizer", "Upsert", "Verify", "Publish"), stepNames());
        var verify = assertInstanceOf(Step.Verify.class, scenario.steps.get(2));
        scenario.await(() -> scenario.serving("web")
                && scenario.api.verify(verify, scenario.inventory.revision()).isEmpty());
        assertEquals(
                List.of("EnsuredLoadBalancer"),
                scenario.events.stream().map(KubeEvent::reason).toList());

        scenario.steps.clear();
        scenario.delete("web");
        scenario.settle();
        assertEquals(List.of("Publish", "Prune", "Prune", "Prune", "RemoveFinalizer"), stepNames());
        assertEquals(Site.getDefaultInstance(), scenario.objects());
    }

    @Test
    void newServicesShareOneWriteAndGetTheAddressesOfSingleWrites() {
        scenario.put("a", spec());
        scenario.put("b", spec().requireDualStack());
        scenario.put("c", spec().addresses("10.60.0.101"));
        scenario.put("d", spec().addresses("10.60.0.101").ports(tcp(81)));
        long before = scenario.inventory.revision();
        scenario.settle();

        assertEquals(before + 1, scenario.inventory.revision());
        assertEquals(
                List.of("10.60.0.100", "10.60.0.102 fd00:60::100", "10.60.0.101", ""),
                Stream.of("a", "b", "c", "d").map(scenario::addresses).toList());
        assertEquals("AddressUnavailable", scenario.programmed("d").reason());
    }

    @Test
    void rejectedBatchFailsOnlyTheServiceThatCausedIt() {
        scenario.operatorApplies(
                "{pools: [{name: other}], listeners: [{name: k.shop.b.v4-tcp-80, vip: 10.98.0.1, port: 80, protocol: tcp, pool: other}]}");
        Stream.of("a", "b", "c").forEach(name -> scenario.put(name, spec()));
        scenario.settle();

        assertEquals(
                List.of("10.60.0.100", "", "10.60.0.101"),
                Stream.of("a", "b", "c").map(scenario::addresses).toList());
        assertEquals(Reconciler.REJECTED, scenario.programmed("b").reason());
    }

    @Test
    void familiesAndPortsComeAndGoWithoutChangingTheAddress() {
        scenario.apply("dns", spec());
        scenario.apply("dns", spec().requireDualStack().ports(tcp(53), udp(53)));
        assertEquals(
                List.of(
                        "k.shop.dns.v4-tcp-53 10.60.0.100 k.nodes-v4-direct-10256:53",
                        "k.shop.dns.v4-udp-53 10.60.0.100 k.nodes-v4-direct-10256:53",
                        "k.shop.dns.v6-tcp-53 fd00:60::100 k.nodes-v6-direct-10256:53",
                        "k.shop.dns.v6-udp-53 fd00:60::100 k.nodes-v6-direct-10256:53"),
                listeners());
        scenario.apply("dns", spec());
        assertEquals("10.60.0.100", scenario.addresses("dns"));
        assertEquals(1, scenario.objects().getPoolsCount());
    }

    @Test
    void sctpPortIsReportedWhileTheOthersAreServed() {
        var sctp = new ServiceSpec.Port("SCTP", 80, 30_080);
        scenario.apply("mixed", spec().ports(tcp(80), sctp));
        scenario.apply("only", spec().ports(sctp));
        PublishedStatus status = scenario.service("mixed").status();
        assertEquals(
                List.of("", "quorumlb.io/UnsupportedProtocol"),
                status.ports().stream().map(PublishedStatus.Port::error).toList());
        assertTrue(status.is(PublishedStatus.PORTS_ERROR));
        assertEquals("UnsupportedProtocol", scenario.programmed("only").reason());
        assertEquals(1, listeners().size());
    }

    @Test
    void routedNodeSelectsSourceNatForNewServicesOnly() {
        scenario.apply("old", spec());
        scenario.node("far", "10.70.0.1");
        scenario.apply("new", spec());
        scenario.apply("portless", spec().ports(new ServiceSpec.Port("TCP", 80, 0)));
        assertEquals(
                List.of(
                        "k.shop.new.v4-tcp-80 10.60.0.101 k.nodes-v4-snat-10256:30080",
                        "k.shop.old.v4-tcp-80 10.60.0.100 k.nodes-v4-direct-10256:80"),
                listeners());
        assertTrue(scenario.programmed("old").message().contains("1 of the Nodes (far)"));
        assertEquals("NoNodePort", scenario.programmed("portless").reason());
    }

    @Test
    void policyChangeWaitsForTheNewPoolAndDrainsTheOldOne() {
        scenario.put("web", spec());
        scenario.await(() -> scenario.serving("web"));
        scenario.steps.clear();
        scenario.put("web", spec().local(31_000));
        scenario.await(() -> listeners().getFirst().endsWith("k.shop.web.v4-direct-31000:80"));
        Site first =
                assertInstanceOf(Step.Upsert.class, scenario.steps.getFirst()).objects();
        assertEquals("k.nodes-v4-direct-10256", first.getListeners(0).getPool());
        assertEquals(
                "X-Load-Balancing-Endpoint-Weight",
                first.getPools(0).getMonitor().getWeightHeader());
        assertEquals(31_000, first.getPools(0).getMonitor().getPort());

        scenario.restart(Scenario.SETTINGS);
        scenario.advance(Scenario.DRAIN.minusSeconds(1));
        assertEquals(2, scenario.objects().getPoolsCount());
        scenario.advance(Duration.ofSeconds(1));
        assertEquals(1, scenario.objects().getPoolsCount());
    }

    private IpMode ipMode(String name) {
        return scenario.service(name).status().ingress().getFirst().mode();
    }

    private void storeIpMode(String name, IpMode mode) {
        KubeService old = scenario.service(name);
        var status = new PublishedStatus(
                List.of(new Ingress(old.status().addresses().getFirst(), mode)),
                old.status().ports(),
                old.status().conditions());
        scenario.store(new KubeService(old.id(), old.uid(), "", false, true, old.spec(), status));
        scenario.settle();
    }

    @Test
    void ipModeIsProxyUnlessAPoolOfTheServiceUsesDirectReturn() {
        scenario.apply("web", spec().forwarding("source-nat"));
        assertEquals(IpMode.PROXY, ipMode("web"));

        scenario.apply("web", spec().forwarding("direct"));
        assertEquals(IpMode.VIP, ipMode("web"));

        scenario.await(() -> listeners().getFirst().contains("-direct-"));
        scenario.put("web", spec().forwarding("source-nat"));
        scenario.await(() -> listeners().getFirst().contains("-snat-"));
        assertEquals(IpMode.VIP, ipMode("web"));
        scenario.advance(Scenario.DRAIN);
        assertEquals(IpMode.PROXY, ipMode("web"));
    }

    @Test
    void ipModeOfAnEarlierReleaseIsCorrectedIfTheApiServerStoresIt() {
        scenario.apply("web", spec().forwarding("source-nat"));
        storeIpMode("web", IpMode.VIP);
        assertEquals(IpMode.PROXY, ipMode("web"));
        storeIpMode("web", IpMode.UNSUPPORTED);
        assertEquals(IpMode.UNSUPPORTED, ipMode("web"));
    }

    @Test
    void newLeaderWithAFastClockShortensNoDrain() {
        scenario.apply("web", spec());
        scenario.removeNode("b");
        scenario.settle();

        scenario.now = scenario.now.plus(Duration.ofHours(1));
        scenario.restart(Scenario.SETTINGS);
        scenario.advance(Scenario.DRAIN.minusSeconds(1));
        assertEquals(List.of("a_10.60.1.1", "b_10.60.1.2 drained"), members());
        scenario.advance(Duration.ofSeconds(1));
        assertEquals(List.of("a_10.60.1.1"), members());
    }

    @Test
    void affinityHasItsOwnPoolAndIsCapped() {
        scenario.apply("plain", spec());
        scenario.apply("sticky", spec().affinity(Duration.ofDays(1)));
        assertEquals(
                List.of(0, 64_800_000),
                scenario.objects().getPoolsList().stream()
                        .map(Pool::getAffinityTimeoutMillis)
                        .toList());
    }

    @Test
    void removedNodeDrainsUntilItReturnsOrItsTimeEnds() {
        scenario.apply("web", spec());
        scenario.node("a", "10.60.1.9");
        scenario.removeNode("b");
        scenario.settle();
        assertEquals(List.of("a_10.60.1.1 drained", "a_10.60.1.9", "b_10.60.1.2 drained"), members());
        scenario.node("successor", "10.60.1.2");
        scenario.advance(Scenario.DRAIN);
        assertEquals(List.of("a_10.60.1.9", "b_10.60.1.2"), members());
    }

    @Test
    void nodesWithUnusableAddressesBlockNoOther() {
        scenario.apply("web", spec());
        scenario.node("duplicate", "10.60.1.1");
        scenario.node("gateway", "10.60.0.251");
        scenario.node("vip", "10.60.0.100");
        scenario.node("unready");
        scenario.node("c", "10.60.1.3");
        scenario.settle();
        assertEquals(List.of("a_10.60.1.1", "b_10.60.1.2", "c_10.60.1.3"), members());
    }

    @Test
    void poolGrowsWithTheNodes() {
        scenario.apply("web", spec().local(31_000));
        IntStream.rangeClosed(1, 31).forEach(i -> scenario.node("n" + i, "10.60.2." + i));
        scenario.await(() -> scenario.objects().getPools(0).getSlots() == 1024);
        assertEquals(33, members().size());
        assertEquals(List.of(), scenario.rejections);
    }

    @Test
    void operatorsTuningStaysAndManagedFieldsAreRepaired() {
        scenario.apply("web", spec());
        Site.Builder tuned = scenario.objects().toBuilder();
        tuned.getListenersBuilder(0).setMaxNewConnectionsPerSecond(500);
        tuned.getMembersBuilder(0).setAdmin(AdminState.ADMIN_STATE_DRAINED);
        tuned.getLoadBalancersBuilder(0).setState(LoadBalancerState.LOAD_BALANCER_STATE_DISABLED);
        Site expected = tuned.build();
        tuned.getListenersBuilder(0).setPort(81).setMemberPort(81);
        tuned.getPoolsBuilder(0).getMonitorBuilder().setPath("/wrong");
        scenario.operatorApplies(tuned.build());
        scenario.settle();
        assertEquals(expected, scenario.objects());
        assertEquals(
                "Disabled",
                scenario.service("web")
                        .status()
                        .condition(PublishedStatus.SERVING)
                        .orElseThrow()
                        .reason());
    }

    @Test
    void foreignObjectOfTheSameNameRejectsOnlyThatService() {
        scenario.operatorApplies("pools: [{name: k.shop.web.v4-direct-31000, slots: 256, monitor: tcp}]");
        Site foreign = scenario.export("!" + Ownership.CLUSTER);
        scenario.put("web", spec().local(31_000));
        scenario.apply("next", spec());
        assertEquals("Rejected", scenario.programmed("web").reason());
        assertEquals("10.60.0.100", scenario.addresses("next"));
        assertEquals(foreign, scenario.export("!" + Ownership.CLUSTER));
    }

    @Test
    void longNamesStayDistinct() {
        String prefix = "n".repeat(63) + "/" + "s".repeat(62);
        scenario.node("x".repeat(253), "10.60.1.3");
        scenario.apply(prefix + "1", spec().local(31_000));
        scenario.apply(prefix + "2", spec().local(31_001));
        assertEquals(2, listeners().size());
        assertEquals(6, members().size());
    }

    @Test
    void changeOfTypeReleasesEverythingButAnotherImplementationsAddress() {
        scenario.apply("web", spec());
        KubeService old = scenario.service("web");
        var theirs = List.of(new Ingress(IpAddress.parse("192.0.2.1"), IpMode.PROXY));
        scenario.store(new KubeService(
                old.id(),
                old.uid(),
                "",
                false,
                true,
                Optional.empty(),
                new PublishedStatus(theirs, List.of(), old.status().conditions())));
        scenario.settle();
        assertEquals(Site.getDefaultInstance(), scenario.objects());
        assertEquals(
                new PublishedStatus(theirs, List.of(), List.of()),
                scenario.service("web").status());
        assertFalse(scenario.service("web").finalizer());
    }

    @Test
    void orphanIsDeletedAfterARestart() {
        scenario.apply("web", spec());
        scenario.services.remove(Scenario.id("web"));
        scenario.restart(Scenario.SETTINGS);
        scenario.settle();
        assertEquals(Site.getDefaultInstance(), scenario.objects());
    }

    @ParameterizedTest
    @ValueSource(strings = {"no Services", "no Nodes", "another cluster"})
    void implausibleCacheChangesNothing(String cache) {
        scenario.apply("web", spec());
        Site before = scenario.objects();
        scenario.nodes.clear();
        if (!cache.equals("no Nodes")) {
            scenario.services.clear();
            scenario.node("other", "10.60.1.9");
        }
        if (cache.equals("another cluster")) {
            scenario.install("second");
        }
        scenario.restart(Scenario.SETTINGS);
        scenario.settle();
        scenario.advance(Duration.ofDays(1));
        assertEquals(before, scenario.objects());
    }

    @Test
    void rebuiltClusterAdoptsTheServicesThatItRecreates() {
        scenario.apply("gone", spec());
        scenario.apply("web", spec());
        scenario.services.clear();
        scenario.install("second");
        scenario.node("c", "10.60.1.3");
        scenario.restart(Scenario.SETTINGS);
        scenario.apply("web", spec());
        assertEquals("10.60.0.101", scenario.addresses("web"));
        assertEquals(2, listeners().size());
        assertEquals(3, members().size());
    }

    @Test
    void formerLeadersDelayedDeletionIsFenced() {
        scenario.apply("web", spec());
        long planned = scenario.inventory.revision();
        scenario.inventory.removeService(Scenario.id("web"));
        var stale = assertInstanceOf(
                Step.Prune.class,
                Reconciler.next(scenario.inventory, new Key.OfService(Scenario.id("web")), scenario.now));
        scenario.apply("web", spec().ports(tcp(443)));
        assertTrue(assertThrows(RejectedException.class, () -> scenario.api.write(stale, planned))
                .isConflict());
        assertEquals(1, listeners().size());
    }

    @Test
    void changeMarksNoUnrelatedService() {
        Stream.of("a", "b", "c").forEach(name -> scenario.apply(name, spec()));
        scenario.put("b", spec().ports(tcp(443)));
        scenario.node("c", "10.60.1.3");
        assertEquals(
                List.of(new Key.OfService(Scenario.id("b")), new Key.OfPool("k.nodes-v4-direct-10256")),
                scenario.inventory.takeDirty());
    }
}
