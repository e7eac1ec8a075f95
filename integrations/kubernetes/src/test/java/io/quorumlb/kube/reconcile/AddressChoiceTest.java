package io.quorumlb.kube.reconcile;

import static io.quorumlb.kube.reconcile.Specs.spec;
import static io.quorumlb.kube.reconcile.Specs.tcp;
import static io.quorumlb.kube.reconcile.Specs.udp;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.kube.model.KubeEvent;
import io.quorumlb.kube.model.PublishedStatus;
import io.quorumlb.kube.model.ServiceSpec;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.Site;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@ResourceLock(DevCluster.LOCK)
class AddressChoiceTest {
    @RegisterExtension
    static final DevCluster CLUSTER = new DevCluster();

    private final Scenario scenario = CLUSTER.scenario();

    private void assertRejected(String name, String reason, String text) {
        PublishedStatus.Condition condition = scenario.programmed(name);
        assertFalse(condition.status());
        assertEquals(reason, condition.reason());
        assertTrue(condition.message().contains(text), condition.message());
        assertEquals(
                1,
                Collections.frequency(
                        scenario.events, KubeEvent.warning("SyncLoadBalancerFailed", condition.message())));
    }

    @Test
    void pendingServiceGetsAReleasedAddressAndNeverAManualOne() {
        Stream.of("a", "b", "c", "d", "e").forEach(name -> scenario.apply(name, spec()));
        assertRejected("e", "NoFreeAddress", "lan=10.60.0.100-10.60.0.103");
        scenario.delete("b");
        scenario.settle();
        assertEquals("10.60.0.101", scenario.addresses("e"));
    }

    @Test
    void poolAnnotationMovesTheServiceAndReleasesItsAddress() {
        scenario.apply("web", spec());
        scenario.apply("web", spec().pool("public").ports(tcp(81)));
        assertEquals("10.99.0.8", scenario.addresses("web"));
        assertEquals(
                List.of("10.99.0.8"),
                scenario.objects().getLoadBalancersList().stream()
                        .map(LoadBalancer::getVip)
                        .toList());
    }

    @Test
    void requestedAddressIsReservedAndNeverReplaced() {
        scenario.put("any", spec());
        scenario.apply("fixed", spec().addresses("10.60.0.100"));
        scenario.apply("late", spec().addresses("10.60.0.100"));
        assertEquals("10.60.0.101", scenario.addresses("any"));
        assertEquals("10.60.0.100", scenario.addresses("fixed"));
        assertEquals("", scenario.addresses("late"));
        assertRejected("late", "AddressUnavailable", "Service shop/fixed");
    }

    @ParameterizedTest
    @CsvSource({
        "10.60.0.99, AddressUnavailable, outside",
        "banana, InvalidAnnotation, banana",
        "fd00:60::100, InvalidAnnotation, ipFamilies"
    })
    void invalidRequestLeavesTheRunningServiceAlone(String address, String reason, String text) {
        scenario.apply("web", spec());
        Site before = scenario.objects();
        scenario.apply("web", spec().addresses(address));
        assertRejected("web", reason, text);
        assertEquals(before, scenario.objects());
        assertEquals("10.60.0.100", scenario.addresses("web"));
    }

    @Test
    void invalidAnnotationsAreNamed() {
        scenario.apply("a", spec().pool("wan"));
        scenario.apply("b", spec().share("x".repeat(100_000)));
        scenario.apply("c", spec().forwarding("nat"));
        assertRejected("a", "InvalidAnnotation", ServiceSpec.ADDRESS_POOL);
        assertRejected("b", "InvalidAnnotation", ServiceSpec.SHARE_KEY);
        assertRejected("c", "InvalidAnnotation", ServiceSpec.FORWARDING);
        assertEquals(1024, scenario.programmed("b").message().length());
    }

    @Test
    void sharingNeedsTheKeyTheNamespaceAndDistinctPorts() {
        scenario.apply("tcp", spec().share("dns").ports(tcp(53)));
        scenario.apply("udp", spec().share("dns").ports(udp(53)).local(31_000));
        scenario.apply("clash", spec().share("dns").ports(tcp(53)));
        scenario.apply("other/web", spec().share("dns").addresses("10.60.0.100"));
        assertEquals("10.60.0.100", scenario.addresses("udp"));
        assertRejected("clash", "AddressUnavailable", "53/TCP");
        assertRejected("other/web", "AddressUnavailable", "another namespace");

        scenario.apply("tcp", spec().ports(tcp(53)));
        assertEquals("10.60.0.101", scenario.addresses("tcp"));
        assertEquals("10.60.0.100", scenario.addresses("udp"));
        assertEquals("10.60.0.100", scenario.addresses("clash"));
    }

    @Test
    void addressesOfOtherClientsAndOfNodesAreSkipped() {
        scenario.operatorApplies("""
                loadBalancers: [{name: theirs, vip: 10.60.0.100}]
                pools: [{name: theirs, forwarding: source_nat, monitor: tcp}]
                listeners: [{name: theirs, vip: 10.60.0.101, port: 22, pool: theirs}]
                """);
        scenario.node("c", "10.60.0.102");
        scenario.apply("web", spec());
        scenario.apply("a", spec().addresses("10.60.0.100"));
        scenario.apply("b", spec().addresses("10.60.0.101"));
        scenario.apply("c", spec().addresses("10.60.0.102"));
        assertEquals("10.60.0.103", scenario.addresses("web"));
        assertRejected("a", "AddressUnavailable", "load balancer 'theirs'");
        assertRejected("b", "AddressUnavailable", "listener 'theirs'");
        assertRejected("c", "AddressUnavailable", "a host");
    }

    @Test
    void addressThatQuorumlbRejectsBlocksNoServiceAndIsTheLastChoice() {
        scenario.operatorApplies("loadBalancers: [{name: k.vip_10.60.0.100, vip: 10.60.0.200}]");
        Stream.of("a", "b", "c", "d").forEach(name -> scenario.apply(name, spec()));
        assertEquals("10.60.0.101", scenario.addresses("a"));
        assertEquals("Rejected", scenario.programmed("d").reason());
    }

    @Test
    void servicesGetTheirAddressesBackAfterQuorumlbLostItsState() {
        scenario.apply("z", spec());
        scenario.apply("y", spec());
        scenario.wipe();
        scenario.put("a", spec());
        scenario.restart(Scenario.SETTINGS);
        scenario.settle();
        assertEquals(
                List.of("10.60.0.102", "10.60.0.101", "10.60.0.100"),
                scenario.objects().getListenersList().stream()
                        .map(Listener::getVip)
                        .toList());
    }

    @Test
    void statusDropsAddressesThatAreSkippedOrTaken() {
        scenario.apply("dual", spec().preferDualStack());
        scenario.apply("broken", spec());
        scenario.wipe();
        scenario.restart(Scenario.settings("lan=10.60.0.100/30", "public=10.99.0.8"));
        scenario.apply("broken", spec().pool("missing"));
        assertEquals("10.60.0.100", scenario.addresses("dual"));
        assertEquals("10.60.0.101", scenario.addresses("broken"));
        scenario.apply("taker", spec().addresses("10.60.0.101"));
        assertEquals("", scenario.addresses("broken"));
    }

    @Test
    void addressSurvivesItsRemovalFromThePools() {
        scenario.apply("web", spec().pool("lan"));
        scenario.restart(Scenario.settings("lan=10.60.0.110", "public=10.99.0.8"));
        scenario.settle();
        assertEquals("10.60.0.100", scenario.addresses("web"));
        assertTrue(scenario.programmed("web").status());
    }

    @Test
    void missingFamilyRejectsOnlyAServiceThatRequiresIt() {
        scenario.apply("prefers", spec().pool("public").preferDualStack());
        scenario.apply("requires", spec().pool("public").requireDualStack());
        assertEquals("10.99.0.8", scenario.addresses("prefers"));
        assertEquals("PartlyServed", scenario.programmed("prefers").reason());
        assertRejected("requires", "NoFreeAddress", "IPv6");
        assertEquals(1, scenario.objects().getLoadBalancersCount());
    }
}
