package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.FieldMask;
import io.grpc.StatusRuntimeException;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.SearchChangesRequest;
import io.quorumlb.proto.v1.SearchChangesResponse;
import io.quorumlb.proto.v1.SearchMembersRequest;
import io.quorumlb.proto.v1.SearchPage;
import io.quorumlb.proto.v1.SearchServicesRequest;
import io.quorumlb.proto.v1.SearchServicesResponse;
import io.quorumlb.proto.v1.ServiceCounts;
import io.quorumlb.proto.v1.ServiceMatch;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.UpdatePoolRequest;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Checks SearchServices, SearchMembers and SearchChanges against {@link SampleServices}. */
@Tag("slow")
class SearchTest {
    private final StandaloneNode node = StandaloneNode.leading();

    SearchTest() throws IOException {
        SampleServices.createWww(node);
        var _ = new SampleServices(node);
        Await.until(
                "both pools serve",
                () -> search(SearchServicesRequest.newBuilder()).getAll().getServing() == 2);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private SearchServicesResponse search(SearchServicesRequest.Builder request) {
        return node.api().searchServices(request.build());
    }

    private String services(SearchServicesRequest.Builder request) {
        return String.join(
                " ",
                search(request).getServicesList().stream()
                        .map(match -> match.getStatus().getListener().getName())
                        .toList());
    }

    private String members(SearchMembersRequest.Builder request) {
        return String.join(
                " ",
                node.api().searchMembers(request.build()).getMembersList().stream()
                        .map(match -> match.getStatus().getMember().getName())
                        .toList());
    }

    private static SearchPage.Builder by(String key) {
        return SearchPage.newBuilder().setOrderBy(key.replace("-", "")).setDescending(key.startsWith("-"));
    }

    @Test
    void everyWordMustMatchTheServiceOrAMember() {
        Map.ofEntries(
                        Map.entry("  ", "shop www dns"),
                        Map.entry("SHO", "shop"),
                        Map.entry("resolvers", "dns"),
                        Map.entry("10.99.0.10:80", "www"),
                        Map.entry("udp 10.99.0.53:5300-5310", "dns"),
                        Map.entry("5305", "dns"),
                        Map.entry("5311", ""),
                        Map.entry("99", ""),
                        Map.entry("8080", "www"),
                        Map.entry("team=", "shop dns"),
                        Map.entry("tcp rack=b7", "shop"),
                        Map.entry("www cart2", ""),
                        Map.entry("10.99.0.1", ""),
                        Map.entry("10.99.0.", "shop www dns"),
                        Map.entry("10.20.0.11", ""),
                        Map.entry("10.20.0.110", "shop"),
                        Map.entry("10.20.0.2:80", ""),
                        Map.entry("10.20.0.2:", "www"),
                        Map.entry(":44", ""),
                        Map.entry(":443", "shop"),
                        Map.entry("team=sale", ""),
                        Map.entry("eam=sales", ""),
                        Map.entry("=sales", "shop"),
                        Map.entry("rack=b", ""),
                        Map.entry(".*", ""))
                .forEach((text, names) -> assertEquals(
                        names, services(SearchServicesRequest.newBuilder().setText(text)), text));
        ServiceMatch match = search(SearchServicesRequest.newBuilder().setText("shop 10.20.0.12"))
                .getServices(0);
        assertEquals("cart2 10.20.0.12:9000", match.getMatchingMember() + " " + match.getMatchingMemberAddress());
    }

    @Test
    void servicesWithoutAFigureComeLastInBothDirections() {
        Map.of(
                        "name", "dns shop www",
                        "-state", "dns shop www",
                        "address", "shop www dns",
                        "-received_bits", "www shop dns",
                        "returned_bits", "shop www dns",
                        "-returned_bits", "www shop dns",
                        "connections", "shop dns www")
                .forEach((key, names) -> assertEquals(
                        names, services(SearchServicesRequest.newBuilder().setPage(by(key))), key));
    }

    @Test
    void anOffsetBeyondTheEndReturnsTheLastPage() {
        var request = SearchServicesRequest.newBuilder();
        assertEquals("shop www", services(request.setPage(by("name").setLimit(2).setOffset(1))));
        assertEquals("www", services(request.setPage(by("name").setLimit(2).setOffset(-1))));
        assertEquals(
                List.of(2, 3),
                List.of(search(request).getOffset(), search(request).getTotal()));
    }

    @Test
    void countsAndProblemsIgnoreTheFilters() {
        node.silentMember = "10.20.0.2:8080";
        var request =
                SearchServicesRequest.newBuilder().setLabelSelector("team").setState(ServiceState.SERVICE_STATE_IDLE);
        Await.until("www is degraded", () -> search(request).getProblemsCount() == 1);
        SearchServicesResponse found = search(request);
        assertEquals("dns", services(request));
        assertEquals(ServiceCounts.newBuilder().setServing(1).setIdle(1).build(), found.getMatching());
        assertEquals(found.getMatching().toBuilder().setDegraded(1).build(), found.getAll());
        assertEquals("www", found.getProblems(0).getListener().getName());
        assertEquals(List.of("team=infra", "team=sales"), found.getLabelsList());
    }

    @Test
    void failedMembersComeFirstAndDrainedOnesLast() {
        var _ = node.api()
                .drainMember(DrainMemberRequest.newBuilder()
                        .setPool("carts")
                        .setMember("cart2")
                        .build());
        node.silentMember = "10.20.0.3:8080";
        Await.until(
                "two members are out",
                () -> members(SearchMembersRequest.newBuilder()).equals("be2 cart10 be1 cart2"));
        assertEquals("be2 cart2", members(SearchMembersRequest.newBuilder().setTroubled(true)));
        assertEquals("be1", members(SearchMembersRequest.newBuilder().setText("web 10.20.0.2")));
        Map.of(
                        "name",
                        "cart2 cart10",
                        "-address",
                        "cart10 cart2",
                        "-connections",
                        "cart10 cart2",
                        "slots",
                        "cart2 cart10",
                        "-weight",
                        "cart10 cart2")
                .forEach((key, names) -> assertEquals(
                        names,
                        members(SearchMembersRequest.newBuilder()
                                .setService("shop")
                                .setPage(by(key))),
                        key));
    }

    @Test
    void aStandbyThatFailsItsCheckIsTroubledOnlyIfItShouldPass() {
        node.silentMember = "10.20.0.31:5432";
        var pool = SampleRequests.POOL.getPool().toBuilder()
                .clearId()
                .setName("db")
                .setForwarding(Forwarding.FORWARDING_SOURCE_NAT)
                .setSinglePrimary(true);
        var site = Site.newBuilder().addPools(pool);
        for (int index = 1; index <= 2; index++) {
            site.addMembers(Member.newBuilder()
                    .setName("db" + index)
                    .setPool("db")
                    .setSegment("p2")
                    .setAddress("10.20.0.3%d:5432".formatted(index))
                    .setStaticMac("02:00:00:00:02:09"));
        }
        var _ = node.api().apply(ApplyRequest.newBuilder().setSite(site).build());
        var request = SearchMembersRequest.newBuilder().setText("db");
        Await.until(
                "db2 is the primary",
                () -> node.api().searchMembers(request.build()).getMembers(0).getPrimary());
        assertEquals("db2 db1", members(request));
        assertTrue(node.api().searchMembers(request.build()).getMembers(1).getStandby());
        assertEquals("", members(request.setTroubled(true)));

        var _ = node.api()
                .updatePool(UpdatePoolRequest.newBuilder()
                        .setPool(pool.setHealthyStandbys(true))
                        .setUpdateMask(FieldMask.newBuilder().addPaths("healthy_standbys"))
                        .build());
        Await.until("db1 is troubled", () -> members(request).equals("db1"));
    }

    @Test
    void changesAreThoseOfTheServiceNewestFirst() {
        var request = SearchChangesRequest.newBuilder().setService("shop");
        SearchChangesResponse found = node.api().searchChanges(request.build());
        var apply = found.getChangesList().getLast();
        // The pool, two members and the listener.
        assertEquals(List.of(3, 1), List.of(apply.getEntry().getChange().getEventsCount(), apply.getEventsOmitted()));
        assertEquals(
                "carts",
                found.getChanges(0)
                        .getEntry()
                        .getChange()
                        .getEvents(0)
                        .getGeneration()
                        .getPool());

        var _ = node.api()
                .drainMember(DrainMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .build());
        assertEquals(
                0,
                node.api()
                        .searchChanges(request.setAfterIndex(found.getIndex()).build())
                        .getChangesCount());
        assertEquals(
                1,
                node.api()
                        .searchChanges(request.setService("www").setLimit(1).build())
                        .getChangesCount());
        assertTrue(node.api()
                        .searchChanges(request.setAfterIndex(1_000_000).build())
                        .getIndex()
                < 1_000_000);
    }

    @Test
    void invalidRequestsNameTheField() {
        rejects(
                "INVALID_ARGUMENT: text has 201 characters, the limit is 200",
                () -> search(SearchServicesRequest.newBuilder().setText("x".repeat(201))));
        rejects(
                "INVALID_ARGUMENT: page.order_by is not a sort key: use one of address, connections,",
                () -> search(SearchServicesRequest.newBuilder().setPage(by("slots"))));
        rejects(
                "INVALID_ARGUMENT: page.limit 501 is outside 0..500",
                () -> members(
                        SearchMembersRequest.newBuilder().setPage(by("name").setLimit(501))));
        rejects("NOT_FOUND: ", () -> search(SearchServicesRequest.newBuilder().setService("gone")));
        rejects("NOT_FOUND: ", () -> members(SearchMembersRequest.newBuilder().setNode("n9")));
        rejects(
                "INVALID_ARGUMENT: node and service",
                () -> node.api()
                        .searchChanges(SearchChangesRequest.newBuilder()
                                .setNode("n1")
                                .setService("www")
                                .build()));
    }

    private static void rejects(String start, Executable call) {
        String message =
                String.valueOf(assertThrows(StatusRuntimeException.class, call).getMessage());
        assertTrue(message.startsWith(start), message);
    }
}
