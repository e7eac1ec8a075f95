package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import io.quorumlb.lbctl.output.TrafficText;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.GetTrafficRequest;
import io.quorumlb.proto.v1.GetTrafficResponse;
import io.quorumlb.proto.v1.ListListenersRequest;
import io.quorumlb.proto.v1.ListListenersResponse;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.NodeTraffic;
import io.quorumlb.proto.v1.TrafficSource;
import io.quorumlb.proto.v1.TrafficStats;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrafficCommandsTest {
    private static final String TRAFFIC = """
            simulated: true
            total {open_connections: 40 new_connections_per_second: 2.5 received_bits_per_second: 9000 returned_bits_per_second: 3e6}
            services {service: 'media' traffic {received_bits_per_second: 8000 received_packets_per_second: 10}}
            services {service: 'wiki' traffic {open_connections: 40 new_connections_per_second: 2.5 received_bits_per_second: 1000
                      returned_bits_per_second: 3e6 received_packets_per_second: 2 returned_packets_per_second: 1500}}
            members {pool: 'wiki' member: 'wiki1'}
            members_omitted: 2
            nodes {node: 'n1' traffic {received_bits_per_second: 9000 returned_bits_per_second: 3e6}}
            nodes {node: 'n2' error: 'unreachable'}
            """;

    private final FakeNode node = new FakeNode();

    @AfterEach
    void stop() {
        node.close();
    }

    private static List<String> services(CommandResult result) {
        return result.out()
                .lines()
                .skip(1)
                .takeWhile(line -> !line.isEmpty())
                .map(line -> line.split(" ", -1)[0])
                .toList();
    }

    @Test
    void topPrintsOnceWithoutATerminal() throws TextFormat.ParseException {
        node.answers("GetTraffic", TextFormat.parse(TRAFFIC, GetTrafficResponse.class));
        CommandResult.at(node, "top wiki media -l team=pay --node n1")
                .endsWith(ExitCode.SUCCESS)
                .writes("""
                simulated traffic: 40 connections, 2.5 new/s, in 9.0 kbit/s, out 3.0 Mbit/s
                nodes: n1 3.0 Mbit/s, n2 -
                traffic excludes n2: unreachable

                SERVICE            CONNS  NEW/S           IN          OUT  PACKETS/S
                wiki                  40    2.5   1.0 kbit/s   3.0 Mbit/s       1.5k
                media                  -      -   8.0 kbit/s            -         10

                MEMBER (1 of 3)    CONNS  NEW/S           IN          OUT  PACKETS/S
                wiki/wiki1             -      -            -            -          -
                """);
        assertEquals(
                TextFormat.parse(
                        "services: ['wiki', 'media'] label_selector: 'team=pay' node: 'n1' include_members: true",
                        GetTrafficRequest.class),
                node.requests().getLast());
    }

    @Test
    void statusExitsForTheNamedServicesOnly() {
        var troubled = ServiceSamples.troubled();
        node.answers(
                "ListServices",
                troubled.toBuilder()
                        .setServices(0, ServiceSamples.healthy().getServices(0))
                        .build());

        assertEquals(
                List.of("web-http"),
                services(CommandResult.at(node, "status web-http").endsWith(ExitCode.SUCCESS)));
        assertEquals(
                List.of("web-http", "dns"),
                services(CommandResult.at(node, "status dns web-http").endsWith(ExitCode.FAILURE)));
        CommandResult.at(node, "status web").endsWith(ExitCode.FAILURE).prints("service 'web' does not exist");
    }

    @Test
    void statusSelectsByLabelsAndFailsWithoutAMatch() {
        node.answers("ListServices", ServiceSamples.healthy())
                .answers(
                        "ListListeners",
                        ListListenersResponse.newBuilder()
                                .addListeners(Listener.newBuilder().setName("web-http"))
                                .build());
        assertEquals(
                List.of("web-http"),
                services(CommandResult.at(node, "status -l team=pay").endsWith(ExitCode.SUCCESS)));
        assertEquals("team=pay", ((ListListenersRequest) node.requests().getLast()).getLabelSelector());

        node.reset()
                .answers("ListServices", ServiceSamples.healthy())
                .answers("ListListeners", ListListenersResponse.getDefaultInstance());
        String out = CommandResult.at(node, "status -l team=typo")
                .endsWith(ExitCode.FAILURE)
                .out();
        assertTrue(out.startsWith("no service matches team=typo"), out);
        CommandResult.at(node, "service list -l team=typo").endsWith(ExitCode.SUCCESS);
    }

    @Test
    void memberListLabelsSimulatedAndIncompleteTraffic() {
        var missing = NodeTraffic.newBuilder().setNode("n2").setError("unreachable");
        node.answers(
                "ListMembers",
                ObjectSamples.members().toBuilder()
                        .setTrafficSource(TrafficSource.newBuilder()
                                .setSimulated(true)
                                .addMissingNodes(missing)
                                .addMissingNodes(missing))
                        .build());
        String out =
                CommandResult.at(node, "member list").endsWith(ExitCode.SUCCESS).out();
        assertTrue(out.contains("traffic is simulated\ntraffic excludes n2: unreachable\n"), out);
        assertFalse(out.contains("unreachable\ntraffic excludes"), out);
        assertTrue(((ListMembersRequest) node.onlyRequest()).getIncludeTraffic());
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0 bit/s",
        "0.4, 0.4 bit/s",
        "9.96, 10 bit/s",
        "999.4, 999 bit/s",
        "999.5, 1.0 kbit/s",
        "99960, 100 kbit/s",
        "12340000000, 12.3 Gbit/s"
    })
    void bitRatesHaveAUnitAndThreeDigitsAtMost(double bits, String text) {
        assertEquals(
                text,
                TrafficText.received(TrafficStats.newBuilder()
                                .setReceivedBitsPerSecond(bits)
                                .build())
                        .text());
    }
}
