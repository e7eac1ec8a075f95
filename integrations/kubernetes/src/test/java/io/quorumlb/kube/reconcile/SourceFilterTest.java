package io.quorumlb.kube.reconcile;

import static io.quorumlb.kube.reconcile.Specs.spec;
import static io.quorumlb.kube.reconcile.Specs.tcp;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Site;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;

@Tag("slow")
@ResourceLock(DevCluster.LOCK)
class SourceFilterTest {
    @RegisterExtension
    static final DevCluster CLUSTER = new DevCluster();

    private final Scenario scenario = CLUSTER.scenario();

    private void assertAllows(String... prefixes) {
        Site site = scenario.objects();
        assertEquals(
                List.of("k.shop.web"),
                site.getListenersList().stream()
                        .map(Listener::getAllowList)
                        .distinct()
                        .toList());
        assertEquals(List.of(prefixes), site.getPrefixLists(0).getPrefixesList());
    }

    @Test
    void listenersAreCreatedWithTheListAndFollowItsChanges() {
        scenario.put("web", spec().requireDualStack().sourceRanges("192.0.2.9/24", "9.0.0.1/32", "2001:DB8::/32"));
        assertFalse(scenario.run(2));
        assertAllows("9.0.0.1/32", "192.0.2.0/24", "2001:db8::/32");
        scenario.apply("web", spec().ports(tcp(443)).sourceRanges("0.0.0.0/0", "::/0"));
        assertAllows("0.0.0.0/0", "::/0");
        scenario.apply("web", spec());
        assertEquals("", scenario.objects().getListeners(0).getAllowList());
        assertEquals(0, scenario.objects().getPrefixListsCount());
    }

    @Test
    void rangesApplyEvenIfTheRestOfTheEditIsRejected() {
        scenario.apply("web", spec());
        scenario.apply("web", spec().sourceRanges("192.0.2.0/24").pool("missing"));
        assertFalse(scenario.programmed("web").status());
        assertAllows("192.0.2.0/24");
    }

    @Test
    void invalidRangeAdmitsNoClient() {
        scenario.apply("web", spec());
        scenario.apply("web", spec().sourceRanges("192.0.2.0/24", "banana"));
        scenario.apply("new", spec().sourceRanges("banana"));
        assertEquals("InvalidSourceRanges", scenario.programmed("web").reason());
        assertAllows();
    }

    @Test
    void listThatDoesNotFitAdmitsNoClient() {
        scenario.apply("web", spec());
        List<String> full = IntStream.range(0, 10_000)
                .mapToObj(i -> "10.1.%d.%d".formatted(i / 256, i % 256))
                .toList();
        Site.Builder others = Site.newBuilder();
        IntStream.range(0, 5)
                .forEach(i -> others.addPrefixListsBuilder().setName("full" + i).addAllPrefixes(full));
        scenario.operatorApplies(others.build());
        scenario.apply("web", spec().sourceRanges("192.0.2.0/24"));
        assertEquals("Rejected", scenario.programmed("web").reason());
        assertAllows();
    }

    @Test
    void editedListIsRepaired() {
        scenario.apply("web", spec().sourceRanges("192.0.2.0/24"));
        Site.Builder edited = scenario.objects().toBuilder();
        edited.getPrefixListsBuilder(0).addPrefixes("0.0.0.0/0");
        scenario.operatorApplies(edited.build());
        scenario.settle();
        assertAllows("192.0.2.0/24");
    }
}
