package io.quorumlb.node.api;

import static io.quorumlb.node.api.CallAssertions.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status.Code;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.CreateMemberRequest;
import io.quorumlb.proto.v1.CreatePoolRequest;
import io.quorumlb.proto.v1.DeleteMemberRequest;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.ListHealthMonitorsRequest;
import io.quorumlb.proto.v1.ListHealthMonitorsResponse;
import io.quorumlb.proto.v1.ListLoadBalancersRequest;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.ListSegmentsRequest;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.PoolMonitor;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** List RPCs: paging, label selectors and lookup by name. */
class ListingTest {
    private static final int MEMBERS = 25;

    private final StandaloneNode node = StandaloneNode.leading();

    ListingTest() throws IOException {
        var site = io.quorumlb.proto.v1.Site.newBuilder()
                .addSegments(SampleRequests.SEGMENT.getSegment())
                .addPools(SampleRequests.POOL.getPool());
        for (int i = 0; i < MEMBERS; i++) {
            site.addMembers(member(i).putLabels("parity", i % 2 == 0 ? "even" : "odd"));
        }
        var _ = node.api().apply(ApplyRequest.newBuilder().setSite(site).build());
    }

    @AfterEach
    void close() {
        node.close();
    }

    /** Two digits: a site is applied by name, and ids follow. */
    private static String named(int number) {
        return "be%02d".formatted(number);
    }

    private static Member.Builder member(int number) {
        return Member.newBuilder()
                .setName(named(number))
                .setPool("web")
                .setSegment("p2")
                .setAddress("10.20.0.%d:8080".formatted(number + 2))
                // No host of this fixture responds to ARP, and a node probes only few unresolved members.
                .setStaticMac("02:00:00:00:02:%02x".formatted(number + 2));
    }

    private ListMembersResponse page(ListMembersRequest.Builder request) {
        return node.api().listMembers(request.build());
    }

    private static List<String> names(ListMembersResponse page) {
        return page.getMembersList().stream()
                .map(status -> status.getMember().getName())
                .toList();
    }

    private List<String> all(ListMembersRequest.Builder request) {
        List<String> names = new ArrayList<>();
        ListMembersResponse page = page(request.setPageToken(""));
        names.addAll(names(page));
        while (!page.getNextPageToken().isEmpty()) {
            page = page(request.setPageToken(page.getNextPageToken()));
            assertFalse(page.getMembersList().isEmpty(), "a token leads to something");
            names.addAll(names(page));
        }
        return names;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 7, 24, 25, 26, 5000, 0})
    void pagesTogetherAreTheList(int size) {
        List<String> expected =
                IntStream.range(0, MEMBERS).mapToObj(ListingTest::named).toList();
        assertEquals(expected, all(ListMembersRequest.newBuilder().setPageSize(size)));
        assertEquals(
                expected, all(ListMembersRequest.newBuilder().setPool("web").setPageSize(size)));
    }

    @Test
    void aSelectorChoosesAcrossPages() {
        var odd = ListMembersRequest.newBuilder().setLabelSelector("parity=odd").setPageSize(5);
        assertEquals(
                IntStream.range(0, MEMBERS)
                        .filter(i -> i % 2 == 1)
                        .mapToObj(ListingTest::named)
                        .toList(),
                all(odd));
        assertEquals(List.of(), all(ListMembersRequest.newBuilder().setLabelSelector("!parity")));
        refused(
                Code.INVALID_ARGUMENT,
                "label_selector: term 2 'x y'",
                () -> page(ListMembersRequest.newBuilder().setLabelSelector("a,x y")));
    }

    @Test
    void problemFilterListsOnlyUnhealthyObjects() throws InterruptedException {
        var troubled = ListMembersRequest.newBuilder().setTroubled(true);
        assertTrue(node.watch.await(_ -> all(troubled).isEmpty(), Duration.ofSeconds(60)), "all are up at last");
        assertEquals(List.of(), names(page(troubled.clone().setPool("web").setName("be03"))), "it is there, and well");
        node.silentMember = "10.20.0.5:8080";
        assertTrue(
                node.watch.await(_ -> all(troubled).equals(List.of("be03")), Duration.ofSeconds(60)),
                () -> "in trouble: " + all(troubled));
    }

    @Test
    void concurrentWritesDoNotBreakPagination() {
        var request = ListMembersRequest.newBuilder().setPageSize(10);
        ListMembersResponse first = page(request);
        // The very member that the page ended with, one of it, and one to come.
        for (String gone : List.of("be09", "be03", "be15")) {
            node.api()
                    .deleteMember(DeleteMemberRequest.newBuilder()
                            .setPool("web")
                            .setMember(gone)
                            .build());
        }
        node.api()
                .createMember(
                        CreateMemberRequest.newBuilder().setMember(member(100)).build());
        List<String> rest = new ArrayList<>();
        for (ListMembersResponse page = first; !page.getNextPageToken().isEmpty(); ) {
            page = page(request.setPageToken(page.getNextPageToken()));
            rest.addAll(names(page));
        }
        List<String> expected = new ArrayList<>(
                IntStream.range(10, MEMBERS).mapToObj(ListingTest::named).toList());
        expected.remove("be15");
        expected.add("be100");
        assertEquals(expected, rest);
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "%%%", "MTAuMDAwMDAwMDA", "=", "ä", "MTA"})
    void invalidPageTokenIsRejected(String token) {
        refused(
                Code.INVALID_ARGUMENT,
                "next_page_token from the same list",
                () -> page(ListMembersRequest.newBuilder().setPageToken(token)));
    }

    @Test
    void pageTokenIsValidOnlyForItsList() {
        String token = page(ListMembersRequest.newBuilder().setPageSize(3)).getNextPageToken();
        for (var request : List.of(
                ListMembersRequest.newBuilder().setPool("web"),
                ListMembersRequest.newBuilder().setLabelSelector("parity"))) {
            refused(Code.INVALID_ARGUMENT, "page_token '", () -> page(request.setPageToken(token)));
        }
        refused(
                Code.INVALID_ARGUMENT,
                "page_token '",
                () -> node.api()
                        .listPools(ListPoolsRequest.newBuilder()
                                .setPageToken(token)
                                .build()));
        refused(
                Code.INVALID_ARGUMENT,
                "page_size 5001 is outside 0..5000; 0 means 1000",
                () -> page(ListMembersRequest.newBuilder().setPageSize(5001)));
    }

    @Test
    void objectIsFetchedByName() {
        var be07 = page(ListMembersRequest.newBuilder().setPool("web").setName("be07"));
        assertEquals(List.of("be07"), names(be07));
        refused(
                Code.NOT_FOUND,
                "member 'be99' in pool 'web' does not exist",
                () -> page(ListMembersRequest.newBuilder().setPool("web").setName("be99")));
        refused(
                Code.INVALID_ARGUMENT,
                "pool is empty",
                () -> page(ListMembersRequest.newBuilder().setName("be07")));
        refused(
                Code.NOT_FOUND,
                "segment 'p9' does not exist",
                () -> node.api()
                        .listSegments(
                                ListSegmentsRequest.newBuilder().setName("p9").build()));
        refused(
                Code.NOT_FOUND,
                "load balancer 'lb' does not exist",
                () -> node.api()
                        .listLoadBalancers(ListLoadBalancersRequest.newBuilder()
                                .setName("lb")
                                .build()));
    }

    private static HealthMonitor probed() {
        return SampleRequests.POOL.getPool().getMonitor();
    }

    @Test
    void monitorsAreListedByTheirPools() {
        for (int i = 0; i < 4; i++) {
            var pool = SampleRequests.POOL.getPool().toBuilder()
                    .setName("p" + i)
                    .putLabels("half", i < 2 ? "first" : "second");
            node.api().createPool(CreatePoolRequest.newBuilder().setPool(pool).build());
        }
        var request = ListHealthMonitorsRequest.newBuilder().setPageSize(2);
        List<String> names = new ArrayList<>();
        ListHealthMonitorsResponse page;
        do {
            page = node.api().listHealthMonitors(request.build());
            page.getMonitorsList().forEach(entry -> names.add(entry.getPool()));
            request.setPageToken(page.getNextPageToken());
        } while (!page.getNextPageToken().isEmpty());
        assertEquals(List.of("web", "p0", "p1", "p2", "p3"), names);
        assertEquals(5, page.getRevision());
        var second = node.api()
                .listHealthMonitors(ListHealthMonitorsRequest.newBuilder()
                        .setLabelSelector("half=second")
                        .build());
        assertEquals(2, second.getMonitorsCount());
        PoolMonitor p2 = node.api()
                .listHealthMonitors(
                        ListHealthMonitorsRequest.newBuilder().setName("p2").build())
                .getMonitors(0);
        assertEquals(
                PoolMonitor.newBuilder()
                        .setPool("p2")
                        .setPoolId(4)
                        .setMonitor(probed())
                        .putLabels("half", "second")
                        .setRevision(4)
                        .build(),
                p2);
        refused(
                Code.NOT_FOUND,
                "pool 'p9' does not exist",
                () -> node.api()
                        .listHealthMonitors(ListHealthMonitorsRequest.newBuilder()
                                .setName("p9")
                                .build()));
    }
}
