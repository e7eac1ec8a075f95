package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.node.api.search.MemberSearch;
import io.quorumlb.node.core.NodeCore;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.GetTrafficRequest;
import io.quorumlb.proto.v1.ListServicesRequest;
import io.quorumlb.proto.v1.SearchMembersRequest;
import io.quorumlb.proto.v1.SearchMembersResponse;
import io.quorumlb.proto.v1.SearchServicesRequest;
import io.quorumlb.proto.v1.SearchServicesResponse;
import io.quorumlb.proto.v1.ServiceMatch;
import io.quorumlb.proto.v1.ServiceProblem;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.proto.v1.ServiceTraffic;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.StatusSeverity;
import io.quorumlb.proto.v1.StatusText;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that searches and traffic cover a service with several ports once. */
@Tag("slow")
class ServicePortsSearchTest {
    private final StandaloneNode node = StandaloneNode.leading();

    /** Creates shop on the ports 80 and 443, which shares be1's host with www. */
    ServicePortsSearchTest() throws IOException {
        node.timestamps = true;
        SampleServices.createWww(node);
        var pool = SampleRequests.POOL.getPool().toBuilder().clearId();
        var listener = SampleRequests.LISTENER.getListener().toBuilder()
                .setVip("10.99.0.11")
                .setPool("shop");
        var _ = node.api()
                .apply(ApplyRequest.newBuilder()
                        .setSite(Site.newBuilder()
                                .addPools(pool.clone().setName("shop"))
                                .addPools(pool.clone()
                                        .setName("tls")
                                        .setFollow("shop")
                                        .setPort(443))
                                .addMembers(SampleRequests.member("a", "10.20.0.2:80").getMember().toBuilder()
                                        .setPool("shop"))
                                .addMembers(SampleRequests.member("b", "10.20.0.3:80").getMember().toBuilder()
                                        .setPool("shop"))
                                .addListeners(listener.clone().setName("shop"))
                                .addListeners(
                                        listener.clone().setName("shop.443").setPort(443)))
                        .build());
        Await.until("both services serve", () -> search("", "").getAll().getServing() == 2);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private SearchServicesResponse search(String service, String text) {
        return node.api()
                .searchServices(SearchServicesRequest.newBuilder()
                        .setService(service)
                        .setText(text)
                        .build());
    }

    @Test
    void serviceIsOneResultButTwoListeners() {
        assertEquals(2, search("", "").getTotal());
        for (String text : List.of("shop", "443", "80 443", "tcp 10.99.0.11:80,443")) {
            assertEquals(
                    List.of("tcp 10.99.0.11:80,443"),
                    search("", text).getServicesList().stream()
                            .map(ServiceMatch::getAddress)
                            .toList(),
                    text);
        }
        assertEquals(2, search("shop", "").getServices(0).getPortsCount());
        assertEquals("tcp 10.99.0.11:443", search("shop.443", "").getServices(0).getAddress());
        assertEquals(
                List.of("shop", "shop", "www"),
                node.api().listServices(ListServicesRequest.getDefaultInstance()).getServicesList().stream()
                        .map(ServiceStatus::getService)
                        .sorted()
                        .toList());
    }

    @Test
    void serviceNameSelectsAllPortsAndAListenerOne() {
        Map.of("shop", 2, "shop.443", 1, "listener/shop", 1)
                .forEach((name, listeners) -> assertEquals(
                        Collections.nCopies(listeners, "shop"),
                        node
                                .api()
                                .getTraffic(GetTrafficRequest.newBuilder()
                                        .addServices(name)
                                        .build())
                                .getServicesList()
                                .stream()
                                .map(ServiceTraffic::getPartOf)
                                .toList(),
                        name));
    }

    @Test
    void serverThatServicesShareIsOneProblem() {
        node.silentMember = "10.20.0.2:";
        // The pools lose the server one after the other, and until then it still receives traffic.
        Await.until("both services have lost the server", () -> {
            SearchServicesResponse found = search("", "");
            assertTrue(found.getCausesCount() <= 1, found::toString);
            return found.getServicesList().stream()
                    .allMatch(match -> match.getStatus().getServing() == 1);
        });
        assertEquals(
                List.of(ServiceProblem.newBuilder()
                        .setState(ServiceState.SERVICE_STATE_DEGRADED)
                        .addAllServices(List.of("shop", "www"))
                        .setServiceCount(2)
                        .setDisplay(StatusText.newBuilder()
                                .setText("degraded")
                                .setSeverity(StatusSeverity.STATUS_SEVERITY_WARNING))
                        .addReasons("shop: a: silent, seen by 1 of 1 nodes, keeps its connections")
                        .addReasons("www: be1: silent, seen by 1 of 1 nodes, keeps its connections")
                        .build()),
                search("", "").getCausesList());
    }

    @Test
    void serverIsOneResultWithTheStateOfEachPort() {
        node.silentMember = "10.20.0.3:443";
        var troubled = SearchMembersRequest.newBuilder().setTroubled(true).build();
        Await.until(
                "b fails on port 443",
                () -> node.api().searchMembers(troubled).getMembersList().stream()
                        .anyMatch(
                                match -> match.getStatus().getMember().getName().equals("b")
                                        && match.getStatus().getEffectiveWeight() == 0
                                        && match.hasStateMillis()
                                        && match.getLastCheck().getDetail().equals("silent")));
        Await.until(
                "a serves on port 443", () -> node.api().searchMembers(troubled).getTotal() == 1);

        SearchMembersResponse found = MemberSearch.of(
                withPortPool(node.watch.current()),
                SearchMembersRequest.newBuilder().setService("shop").build(),
                _ -> Optional.empty(),
                new MonotonicTime(System.nanoTime()));

        assertEquals(
                List.of("shop/b: 80 200 in 1 ms, 443 silent", "shop/a: 80 200 in 1 ms, 443 200 in 1 ms"),
                found.getMembersList().stream()
                        .map(match -> "%s/%s: %s"
                                .formatted(
                                        match.getStatus().getMember().getPool(),
                                        match.getStatus().getMember().getName(),
                                        match.getPortsList().stream()
                                                .map(port -> port.getPort() + " "
                                                        + port.getLastCheck().getDetail())
                                                .collect(Collectors.joining(", "))))
                        .toList());
    }

    /** Makes the linked pool tls the port pool of the listener shop.443. */
    private static NodeState withPortPool(NodeState state) {
        Model model = state.cluster().model();
        var pool = model.pool("tls").orElseThrow().withPortPool(true);
        var listener = model.listener("shop.443").orElseThrow().withPoolId(pool.id());
        Model edited = model.next(
                model.segments(),
                model.pools().with(pool.id(), pool),
                model.members(),
                model.listeners().with(listener.id(), listener),
                model.loadBalancers());
        return NodeCore.step(
                        state,
                        List.of(new NodeEvent.LogAdvanced(
                                state.appliedIndex() + 1, state.cluster().withModel(edited))),
                        state.steppedAt())
                .state();
    }
}
