package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.BalanceMethod;
import io.quorumlb.proto.v1.ChangeVerb;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.ListSegmentsResponse;
import io.quorumlb.proto.v1.NodeReport;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.OnFailure;
import io.quorumlb.proto.v1.Segment;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the requests of {@code service create}, and its errors, in situations that a dev cluster cannot provide. */
class ServiceCreateTest {
    private static final String CREATE = "service create web 192.0.2.50:80 --wait committed ";

    private static Segment segment(String name, String prefix, String router) {
        return Segment.newBuilder()
                .setName(name)
                .setPrefix(prefix)
                .setRouter(router)
                .build();
    }

    private static FakeNode node(int featureLevel, Segment... segments) {
        return new FakeNode()
                .answers(
                        "ListSegments",
                        ListSegmentsResponse.newBuilder()
                                .addAllSegments(List.of(segments))
                                .build())
                .answers(
                        "GetClusterStatus",
                        GetClusterStatusResponse.newBuilder()
                                .setFeatureLevel(featureLevel)
                                .addNodes(nodeAt("n1", 7))
                                .addNodes(nodeAt("n2", featureLevel))
                                .build());
    }

    private static NodeStatus.Builder nodeAt(String name, int featureLevel) {
        return NodeStatus.newBuilder()
                .setNode(name)
                .setReport(NodeReport.newBuilder().setFeatureLevel(featureLevel));
    }

    /** Returns the response for a service with one member. */
    private static ApplyResponse created(long revision) {
        var response = ApplyResponse.newBuilder().setRevision(revision);
        for (int i = 0; i < 3; i++) {
            response.addChanges(ObjectChange.newBuilder().setVerb(ChangeVerb.CHANGE_VERB_CREATE));
        }
        return response.build();
    }

    private static List<ApplyRequest> applied(FakeNode node) {
        return node.requests().stream()
                .filter(ApplyRequest.class::isInstance)
                .map(ApplyRequest.class::cast)
                .toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "192.0.2.50 192.0.2.21 | has no port; write for example 192.0.2.50:80",
                "www:80 192.0.2.21 | VIP: 'www' is a name; give an IP address",
                "192.0.2.50/24:80 192.0.2.21 | has a prefix length",
                "192.0.2.50:http 192.0.2.21 | VIP port: 'http' is not a port",
                "192.0.2.50:0 192.0.2.21 | VIP: the port must be 1..65535",
                "192.0.2.50:99999 192.0.2.21 | VIP: the port must be 1..65535",
                "192.0.2.50:80 unknown.test:80 | MEMBER: this host cannot resolve 'unknown.test'",
                "192.0.2.50:80 several.test | which the nodes cannot reach",
                "192.0.2.50:80 http://192.0.2.21:80 | is a URL",
                "192.0.2.50:80 192.0.2.21:80,192.0.2.22:80 | give one address per argument",
                "192.0.2.50:80 192.0.2.21:0 | the port must be 1..65535",
                "192.0.2.50:80 192.0.2.21 192.0.2.21:80 | 192.0.2.21:80 is given twice",
                "192.0.2.50:80 a=192.0.2.21 a=192.0.2.22 | a is given twice",
                "192.0.2.50:80 2001:db8::1 | must have the same address family",
                "192.0.2.50:all 192.0.2.21 | needs a port for its health check",
                "192.0.2.50:53 192.0.2.21 --protocol udp | a UDP service has no default health check",
                "192.0.2.50:80 192.0.2.21 --forwarding dsr | is not one of [nat, source-nat, direct, tunnel]"
            })
    void invalidArgumentsFailBeforeAnyRequest(String arguments, String message) {
        try (var node = new FakeNode()) {
            CommandResult.at(node, "service create web " + arguments)
                    .endsWith(ExitCode.USAGE)
                    .prints(message);
            assertEquals(List.of(), node.requests());
        }
    }

    @Test
    void forgottenNameIsReportedAsSuch() {
        try (var node = new FakeNode()) {
            CommandResult.at(node, "service create 192.0.2.50:80 192.0.2.21:80 192.0.2.22:80")
                    .endsWith(ExitCode.USAGE)
                    .prints("the service's name comes before the VIP");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.50:80 --member-port 8080, 192.0.2.21:8080",
        "192.0.2.50:80 --probe-port 9000, 192.0.2.21:80",
        "192.0.2.50:all --probe-port 9000, 192.0.2.21:9000"
    })
    void memberWithoutAPortGetsThePortThatItServes(String vip, String expected) {
        try (var node = node(7, segment("lan", "192.0.2.0/24", ""))) {
            node.answers("Apply", created(4));
            CommandResult.at(node, "service create web %s 192.0.2.21 --wait committed".formatted(vip))
                    .endsWith(ExitCode.SUCCESS);
            assertEquals(
                    expected, applied(node).getLast().getSite().getMembers(0).getAddress());
        }
    }

    @Test
    void hostNameIsResolvedAndNamesItsMember() {
        try (var node = node(7, segment("lan", "192.0.2.0/24", ""))) {
            node.answers("Apply", created(4));
            CommandResult.at(node, CREATE + SeveralAddresses.MEMBER).endsWith(ExitCode.SUCCESS);
            var member = applied(node).getLast().getSite().getMembers(0);
            assertEquals(List.of("member.test", "192.0.2.21:80"), List.of(member.getName(), member.getAddress()));
        }
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.21:80, true", "192.0.2.21:8100, false", "192.0.2.21, false"})
    void memberPortOutsideTheRangeGetsAWarning(String member, boolean warns) {
        try (var node = node(7, segment("lan", "192.0.2.0/24", ""))) {
            node.answers("Apply", created(4));
            CommandResult ran = CommandResult.at(node, "service create web 192.0.2.50:8000-8100 --dry-run " + member)
                    .endsWith(ExitCode.SUCCESS);
            assertEquals(warns, ran.err().contains("a port range is not translated"), ran::toString);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --dry-run"})
    void warningOfTheClusterIsPrintedOnce(String option) {
        try (var node = node(7, segment("lan", "192.0.2.0/24", ""))) {
            node.answers(
                    "Apply", created(4).toBuilder().addWarnings("take care").build());
            CommandResult ran =
                    CommandResult.at(node, CREATE + "192.0.2.21" + option).endsWith(ExitCode.SUCCESS);
            assertEquals(
                    1,
                    ran.err().lines().filter(line -> line.endsWith("take care")).count(),
                    ran::toString);
        }
    }

    @ParameterizedTest
    @CsvSource({"203.0.113.7, ''", "203.0.113.7 --segment rack, rack"})
    void clusterChoosesTheSegmentUnlessOneIsGiven(String member, String expected) {
        try (var node =
                node(7, segment("rack", "10.1.0.0/24", "10.1.0.1"), segment("lan", "192.0.2.0/24", "192.0.2.1"))) {
            node.answers("Apply", created(4));
            CommandResult.at(node, CREATE + member).endsWith(ExitCode.SUCCESS);
            assertEquals(
                    expected, applied(node).getLast().getSite().getMembers(0).getSegment());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.21, ON_FAILURE_DRAIN",
        "192.0.2.21 --on-failure reset, ON_FAILURE_RESET",
        "192.0.2.21 --single-primary, ON_FAILURE_RESET",
        "192.0.2.21 --protocol udp --monitor tcp, ON_FAILURE_UNSPECIFIED"
    })
    void tcpServiceDrainsFailedMembersByDefault(String arguments, OnFailure expected) {
        try (var node = node(7, segment("lan", "192.0.2.0/24", ""))) {
            node.answers("Apply", created(4));
            CommandResult.at(node, CREATE + arguments).endsWith(ExitCode.SUCCESS);
            assertEquals(expected, applied(node).getLast().getSite().getPools(0).getOnFailure());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--balance least-connections --max-connections 500, BALANCE_METHOD_LEAST_CONNECTIONS, 500",
        "--balance hash --max-connections 0, BALANCE_METHOD_UNSPECIFIED, 0"
    })
    void balanceSettingsAreSentUnlessTheyAreTheDefaults(String arguments, BalanceMethod method, int limit) {
        try (var node = node(7, segment("lan", "192.0.2.0/24", ""))) {
            node.answers("Apply", created(4));
            CommandResult.at(node, CREATE + "192.0.2.21 " + arguments).endsWith(ExitCode.SUCCESS);
            var pool = applied(node).getLast().getSite().getPools(0);
            assertEquals(List.of(method, limit), List.of(pool.getBalance(), pool.getMemberMaxConnections()));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--tcp-idle-timeout 1d --udp-idle-timeout 10s --affinity-timeout 18h, 86400000, 10000, 64800000",
        "--tcp-idle-timeout 60m --udp-idle-timeout 1m --affinity-timeout 0, 0, 0, 0"
    })
    void timeoutsAreSentUnlessTheyAreTheDefaults(String arguments, int tcp, int udp, int affinity) {
        try (var node = node(7, segment("lan", "192.0.2.0/24", ""))) {
            node.answers("Apply", created(4));
            CommandResult.at(node, CREATE + "192.0.2.21 " + arguments).endsWith(ExitCode.SUCCESS);
            var pool = applied(node).getLast().getSite().getPools(0);
            assertEquals(
                    List.of(tcp, udp, affinity),
                    List.of(
                            pool.getTcpIdleTimeoutMillis(),
                            pool.getUdpIdleTimeoutMillis(),
                            pool.getAffinityTimeoutMillis()));
        }
    }

    @Test
    void concurrentWriteRepeatsTheCheckBeforeTheWrite() {
        var conflict = com.google.rpc.Status.newBuilder()
                .setCode(Status.Code.ABORTED.value())
                .setMessage("the configuration has changed")
                .addDetails(Any.pack(ErrorInfo.newBuilder().setReason("CHANGED").build()));
        try (var node = node(7, segment("lan", "192.0.2.0/24", ""))) {
            node.answers("Apply", created(4))
                    .fails("Apply", conflict.build())
                    .answers("Apply", created(5))
                    .answers("Apply", created(6));

            CommandResult.at(node, CREATE + "192.0.2.21").endsWith(ExitCode.SUCCESS);

            assertEquals(
                    List.of("dry run", "expects 4", "dry run", "expects 5"),
                    applied(node).stream()
                            .map(request -> request.getDryRun()
                                    ? "dry run"
                                    : "expects " + request.getOptions().getExpectedRevision())
                            .toList());
        }
    }

    /** An older node would ignore the field and report success. */
    @ParameterizedTest
    @CsvSource({
        CREATE + "192.0.2.21 --connect-attempts 1, Pool.connect_attempts",
        "pool create web --connect-attempts 1, Pool.connect_attempts"
    })
    void newFieldIsNeverSentToAClusterWithAnOlderNode(String line, String field) {
        try (var node = node(6, segment("lan", "192.0.2.0/24", ""))) {
            CommandResult.at(node, line)
                    .endsWith(ExitCode.FAILURE)
                    .prints(field + " needs feature level 7, but the cluster is at level 6: upgrade or start n2 first");
            assertEquals(List.of(), node.requestIds());
        }
    }
}
