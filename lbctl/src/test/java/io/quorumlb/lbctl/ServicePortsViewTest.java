package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.Health;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks that lbctl shows a service with several ports once. */
class ServicePortsViewTest {
    private final FakeNode node = new FakeNode();

    @AfterEach
    void close() {
        node.close();
    }

    private static ServiceStatus.Builder port(int port, ServiceState state, int serving, String... reasons) {
        var status = ServiceStatus.newBuilder()
                .setService("web")
                .setState(state)
                .setServing(serving)
                .setWanted(2)
                .addAllReasons(List.of(reasons));
        status.getTrafficBuilder().setOpenConnections(port);
        status.getListenerBuilder()
                .setName(port == 80 ? "web" : "web." + port)
                .setPool("web")
                .setPortPool(port == 80 ? "" : "web." + port)
                .setVip("192.0.2.50")
                .setProtocol(Protocol.PROTOCOL_TCP)
                .setPort(port);
        return status;
    }

    private void serve(ServiceStatus.Builder... ports) {
        var response = ListServicesResponse.newBuilder();
        Stream.of(ports).forEach(response::addServices);
        node.answers("ListServices", response.build());
    }

    private void assertStatus(String command, ExitCode code, String row, String... reasons) {
        List<String> lines = CommandResult.at(node, command)
                .endsWith(code)
                .out()
                .lines()
                .filter(line -> !line.isBlank())
                .toList();
        assertTrue(lines.get(1).matches(row), lines::toString);
        assertEquals(List.of(reasons), lines.subList(2, lines.size()));
    }

    @Test
    void deadPortDegradesItsServiceAndIsNamed() {
        serve(
                port(443, ServiceState.SERVICE_STATE_DOWN, 0, "no healthy members", "a: timeout"),
                port(80, ServiceState.SERVICE_STATE_DEGRADED, 1, "a: timeout"));
        assertStatus(
                "status",
                ExitCode.FAILURE,
                "web +degraded +0-1/2 .* 523 .* tcp 192.0.2.50:80,443",
                "web: port 443: no healthy members",
                "web: a: timeout");
        assertStatus(
                "status web.443",
                ExitCode.FAILURE,
                "web.443 +down +0/2 .*:443",
                "web.443: no healthy members",
                "web.443: a: timeout");
    }

    @Test
    void handshakesOfAllPortsAreNamedIfSomeNeedARetry() {
        var http = port(80, ServiceState.SERVICE_STATE_SERVING, 2);
        var https = port(443, ServiceState.SERVICE_STATE_SERVING, 2);
        http.getHandshakesBuilder().setAtOnce(10).setTooFew(true);
        https.getHandshakesBuilder().setAtOnce(739).setRetried(250).setFailed(1);
        serve(http, https);
        assertStatus(
                "status",
                ExitCode.SUCCESS,
                "web +serving .*",
                "web: handshakes: 75% at once, 25% after a retry, 1% failed");
    }

    @Test
    void statusExplainsALostQuorum() {
        var response = ListServicesResponse.newBuilder().addServices(port(80, ServiceState.SERVICE_STATE_DEGRADED, 2));
        response.getQuorumLossBuilder()
                .addExplanation("Start n2.")
                .getStateBuilder()
                .setText("no quorum");
        node.answers("ListServices", response.build());
        assertStatus("status", ExitCode.FAILURE, "web +degraded .*", "no quorum", "  Start n2.");
    }

    @Test
    void serviceIsDownIfNoPortServes() {
        serve(
                port(80, ServiceState.SERVICE_STATE_DOWN, 0, "no healthy members"),
                port(443, ServiceState.SERVICE_STATE_DOWN, 0, "no healthy members"));
        assertStatus("status web", ExitCode.FAILURE, "web +down .*", "web: no healthy members");
    }

    @Test
    void explainStartsWithTheDeadPortAndFails() {
        var response = ExplainMemberResponse.newBuilder().setEffectiveWeight(100);
        response.getMemberBuilder().setPool("web").setName("a");
        response.addOtherPortsBuilder().getMemberBuilder().setPool("web.443").setName("a");
        node.answers("ExplainMember", response.build());
        String out = CommandResult.at(node, "member explain web/a")
                .endsWith(ExitCode.FAILURE)
                .out();
        assertTrue(out.matches("(?s)web.443/a [^\\n]*weight 0 .*other ports:\\nweb/a [^\\n]*weight 100 .*"), out);
    }

    @Test
    void explainShowsTheRetriesOfOtherPorts() {
        var response = ExplainMemberResponse.newBuilder();
        var port = response.addOtherPortsBuilder();
        port.addObserversBuilder().setObserver("n1");
        port.addObserversBuilder()
                .setObserver("n2")
                .getProbesBuilder()
                .getRetriesBuilder()
                .setRefused(7);
        node.answers("ExplainMember", response.build());
        String out = CommandResult.at(node, "member explain web/a").out();
        assertTrue(out.matches("(?s).*other ports:\\n[^\\n]*\\n  retries on n2: 7 refused, 0 unanswered.*"), out);
    }

    @Test
    void memberListHasOneRowWithTheStateOfEachPort() {
        var response = ListMembersResponse.newBuilder();
        var status = response.addMembersBuilder().addPorts("80→8080").setEffectiveWeight(100);
        status.getMemberBuilder().setPool("web").setName("a");
        var other = status.addOtherPortsBuilder().addPorts("443");
        other.getMemberBuilder().setPool("web.443").setName("a");
        other.addObservationsBuilder().setObserver("n1").setHealth(Health.HEALTH_DOWN);
        node.answers("ListMembers", response.build());

        List<String> lines = CommandResult.at(node, "member list web")
                .endsWith(ExitCode.SUCCESS)
                .out()
                .lines()
                .toList();

        assertEquals(3, lines.size(), lines::toString);
        assertTrue(lines.get(1).matches("web +a .* 0-100 .* 0/1 up .*443 down; 80→8080 serving"), lines::toString);
        assertTrue(lines.get(2).startsWith("web/a on port 443: n1 down"), lines::toString);
    }

    @Test
    void showListsAServerOnceWithTheStateOfEachPort() {
        serve(port(80, ServiceState.SERVICE_STATE_SERVING, 1), port(443, ServiceState.SERVICE_STATE_DOWN, 0));
        var members = ListMembersResponse.newBuilder();
        var server = members.addMembersBuilder();
        members.addDeletedMembersBuilder()
                .setOutgoing(true)
                .getMemberBuilder()
                .setPool("web")
                .setAddress("10.0.0.2:80")
                .setAdmin(AdminState.ADMIN_STATE_RETIRED);
        for (boolean up : List.of(true, false)) {
            var status = (up ? server : server.addOtherPortsBuilder()).setEffectiveWeight(up ? 100 : 0);
            status.getMemberBuilder()
                    .setPool(up ? "web" : "web.443")
                    .setName("a")
                    .setAddress(up ? "10.0.0.1:80" : "10.0.0.1:443");
            status.addObservationsBuilder()
                    .setObserver("n1")
                    .setHealth(up ? Health.HEALTH_UP : Health.HEALTH_DOWN)
                    .setDetail("refused");
        }
        node.answers("ListMembers", members.build());
        String out = CommandResult.at(node, "service show web")
                .endsWith(ExitCode.SUCCESS)
                .out();
        assertTrue(
                out.matches(
                        "(?s)service web is degraded, port 443 down: 1 of 2 members on port 80, 0 of 2 on port 443\\n.*PORTS\\na +10.0.0.1 [^\\n]* 443 down; 80 serving\\n[^\\n]*10.0.0.2 [^\\n]* 80 outgoing\\na on port 443: refused, seen by n1\\nweb/10.0.0.2:80: deleted, but serves until its replacement does; do not switch it off yet\\n"),
                out);
        String port = CommandResult.at(node, "service show web.443").out();
        assertTrue(
                port.startsWith(
                        "port 443 of service web is down: 0 of 2 members\nthe whole service is degraded, port 443 down\n"),
                port);
    }
}
