package io.quorumlb.kube.reconcile;

import static io.quorumlb.kube.reconcile.Specs.spec;
import static io.quorumlb.kube.reconcile.Specs.tcp;
import static io.quorumlb.kube.reconcile.Specs.udp;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.kube.model.KubeService;
import io.quorumlb.kube.model.PublishedStatus;
import io.quorumlb.kube.model.ServiceId;
import io.quorumlb.kube.model.ServiceSpec;
import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Site;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks invariants under random edits and restarts, which interrupt the controller between any two steps. {@code -Dseeds=N} runs more. */
@Tag("slow")
@ResourceLock(DevCluster.LOCK)
class RandomHistoryTest {
    @RegisterExtension
    static final DevCluster CLUSTER = new DevCluster();

    private static final List<String> NAMES = List.of("x/a", "x/b", "x/c", "x/d", "y/a");

    private final Scenario scenario = CLUSTER.scenario();

    static IntStream seeds() {
        return IntStream.range(2, 2 + Integer.getInteger("seeds", 3));
    }

    @Test
    void oneHistoryConverges() {
        convergesWithoutHarmingOthers(1);
    }

    @Tag("long")
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void convergesWithoutHarmingOthers(int seed) {
        var random = new Random(seed);
        scenario.operatorApplies(
                "loadBalancers: [{name: theirs, vip: 10.99.0.9, labels: {quorumlb.io/cluster: other}}]");
        Site foreign = scenario.export(Ownership.CLUSTER + "!=k");
        scenario.apply("x/bystander", spec().forwarding("direct"));
        Site bystander = scenario.export(Ownership.SERVICE + "=bystander");
        for (int round = 0; round < 15; round++) {
            for (int edit = 0; edit < 4; edit++) {
                edit(random);
                var _ = scenario.run(random.nextInt(6));
            }
            scenario.settle();
            assertNoMissedWork();
            assertConsistent(scenario.objects());
            assertEquals(bystander, scenario.export(Ownership.SERVICE + "=bystander"));
            assertEquals(List.of(), scenario.rejections);
        }
        NAMES.forEach(scenario::delete);
        scenario.delete("x/bystander");
        scenario.settle();
        assertEquals(foreign, scenario.export(""));
        assertEquals(Set.of(ServiceId.API_SERVER), scenario.services.keySet());
    }

    private void edit(Random random) {
        String name = NAMES.get(random.nextInt(NAMES.size()));
        int host = 1 + random.nextInt(4);
        switch (random.nextInt(12)) {
            case 0 -> scenario.delete(name);
            case 1 -> scenario.restart(Scenario.SETTINGS);
            case 2 -> scenario.advance(Duration.ofMinutes(3));
            case 3 -> scenario.removeNode(pick(random, "a", "b", "c"));
            case 4, 5 ->
                scenario.node(
                        pick(random, "a", "b", "c"),
                        pick(random, "10.60.1.", "10.60.1.", "10.70.0.") + host,
                        "fd00:60::1:" + host);
            default -> scenario.put(name, randomSpec(random));
        }
    }

    private static Specs randomSpec(Random random) {
        Specs spec = spec().ports(tcp(80 + random.nextInt(4))).share(pick(random, "", "one", "one", "two"));
        for (int option = random.nextInt(4); option > 0; option--) {
            spec = switch (random.nextInt(9)) {
                case 0 -> spec.ports(tcp(80), udp(80));
                case 1 -> spec.requireDualStack();
                case 2 -> spec.preferDualStack();
                case 3 -> spec.local(31_000 + random.nextInt(2));
                case 4 -> spec.affinity(Duration.ofSeconds(1 + random.nextInt(100)));
                case 5 -> spec.addresses(pick(random, "10.60.0.100", "10.60.0.101", "10.99.0.8", "10.99.0.9"));
                case 6 -> spec.pool(pick(random, "lan", "public", "missing"));
                case 7 -> spec.sourceRanges(pick(random, "192.0.2.0/24", "2001:db8::/32", "invalid"));
                default -> spec.forwarding(pick(random, "direct", "source-nat"));
            };
        }
        return spec;
    }

    private static String pick(Random random, String... values) {
        return values[random.nextInt(values.length)];
    }

    /** A full scan must find nothing that the incremental marks have missed. */
    private void assertNoMissedWork() {
        Stream.<Key>concat(
                        scenario.services.keySet().stream().map(Key.OfService::new),
                        scenario.inventory.balancer().ownPoolNames().stream().map(Key.OfPool::new))
                .map(key -> Reconciler.next(scenario.inventory, key, scenario.now))
                .forEach(step -> assertTrue(step instanceof Step.Done || step instanceof Step.Wait, step::toString));
    }

    private void assertConsistent(Site site) {
        Map<String, List<Listener>> byVip =
                site.getListenersList().stream().collect(Collectors.groupingBy(Listener::getVip));
        assertEquals(byVip.size(), site.getLoadBalancersCount());
        byVip.values()
                .forEach(listeners -> assertEquals(
                        1,
                        listeners.stream()
                                .map(RandomHistoryTest::sharingGroup)
                                .distinct()
                                .count(),
                        listeners::toString));
        for (KubeService service : scenario.services.values()) {
            List<Listener> own = site.getListenersList().stream()
                    .filter(listener -> owner(listener).equals(service.id()))
                    .toList();
            service.desired().ifPresent(spec -> assertServed(service.status(), spec, own));
        }
    }

    private static void assertServed(PublishedStatus status, ServiceSpec spec, List<Listener> listeners) {
        assertTrue(spec.sourceRanges().isEmpty()
                || listeners.stream()
                        .noneMatch(listener -> listener.getAllowList().isEmpty()));
        if (!status.is(PublishedStatus.PROGRAMMED)) {
            return;
        }
        assertEquals(
                status.addresses().stream()
                        .flatMap(vip -> spec.ports().stream()
                                .map(port -> vip + " PROTOCOL_" + port.protocol() + " " + port.port()))
                        .sorted()
                        .toList(),
                listeners.stream()
                        .map(listener -> listener.getVip() + " " + listener.getProtocol() + " " + listener.getPort())
                        .sorted()
                        .toList());
        assertFalse(listeners.isEmpty());
        spec.addresses().forEach(requested -> assertTrue(status.addresses().contains(IpAddress.parse(requested))));
    }

    private static ServiceId owner(Listener listener) {
        return new ServiceId(
                listener.getLabelsOrThrow(Ownership.NAMESPACE), listener.getLabelsOrThrow(Ownership.SERVICE));
    }

    private static String sharingGroup(Listener listener) {
        return owner(listener).namespace() + "/"
                + listener.getLabelsOrDefault(
                        Ownership.SHARE_KEY, owner(listener).name());
    }
}
