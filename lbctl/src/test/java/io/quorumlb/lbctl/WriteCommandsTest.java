package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that each write command makes one call and prints its result. */
class WriteCommandsTest {
    private final FakeNode node = new FakeNode();

    @AfterEach
    void stop() {
        node.close();
    }

    static Stream<Arguments> writes() {
        return Stream.of(
                write(
                        "segment create p2 10.20.0.0/24 --gateway n2=10.20.0.252 --gateway n1=10.20.0.251",
                        "CreateSegment",
                        """
                        segment { name: "p2" prefix: "10.20.0.0/24"
                          gateways { node: "n2" address: "10.20.0.252" }
                          gateways { node: "n1" address: "10.20.0.251" } }""",
                        "id: 4 revision: 18",
                        "segment p2 created with id 4, revision 18"),
                write(
                        "segment create p2 10.20.0.0/24 --prefix6 fd00:20::/64 --gateway n1=10.20.0.251"
                                + " --gateway n1=fd00:20::251",
                        "CreateSegment",
                        """
                        segment { name: "p2" prefix: "10.20.0.0/24" prefix6: "fd00:20::/64"
                          gateways { node: "n1" address: "10.20.0.251" }
                          gateways { node: "n1" address: "fd00:20::251" } }""",
                        "id: 4 revision: 18",
                        "segment p2 created with id 4, revision 18"),
                write(
                        "segment create p6 fd00:20::/64",
                        "CreateSegment",
                        "segment { name: 'p6' prefix6: 'fd00:20::/64' }",
                        "id: 4 revision: 18",
                        "segment p6 created with id 4, revision 18"),
                write(
                        "segment delete p2",
                        "DeleteSegment",
                        "name: 'p2'",
                        "revision: 18",
                        "segment p2 deleted, revision 18"),
                write(
                        "pool create web --algorithm 1 --slots 2048 --monitor http --path /health --interval 2s"
                                + " --probe-timeout 400ms --probe-fast-interval 150ms --rise 4 --fall 5",
                        "CreatePool",
                        """
                        pool { name: "web" algorithm: HASH_ALGORITHM_V1 slots: 2048
                          monitor { type: MONITOR_TYPE_HTTP path: "/health" interval_millis: 2000 timeout_millis: 400
                            rise: 4 fall: 5 fast_interval_millis: 150 } }""",
                        "id: 4 revision: 18",
                        "pool web created with id 4, revision 18"),
                write(
                        "pool create db --monitor tcp",
                        "CreatePool",
                        """
                        pool { name: "db" algorithm: HASH_ALGORITHM_V2 slots: 1024
                          monitor { type: MONITOR_TYPE_TCP interval_millis: 1000 timeout_millis: 500 rise: 2 fall: 3 } }""",
                        "id: 5 revision: 18",
                        "pool db created with id 5, revision 18"),
                write(
                        "pool create dns --monitor udp --payload ping --expect-hex 706f6e67 --probe-port 5353",
                        "CreatePool",
                        """
                        pool { name: "dns" algorithm: HASH_ALGORITHM_V2 slots: 1024
                          monitor { type: MONITOR_TYPE_UDP payload: "ping" expect: "pong" port: 5353
                            interval_millis: 1000 timeout_millis: 500 rise: 2 fall: 3 } }""",
                        "id: 5 revision: 18",
                        "pool dns created with id 5, revision 18"),
                write(
                        "pool create log --monitor udp --payload-hex 00ff --silence-up",
                        "CreatePool",
                        """
                        pool { name: "log" algorithm: HASH_ALGORITHM_V2 slots: 1024
                          monitor { type: MONITOR_TYPE_UDP payload: "\\x00\\xff" silence_up: true
                            interval_millis: 1000 timeout_millis: 500 rise: 2 fall: 3 } }""",
                        "id: 5 revision: 18",
                        "pool log created with id 5, revision 18"),
                write("pool delete web", "DeletePool", "name: 'web'", "revision: 18", "pool web deleted, revision 18"),
                write(
                        "listener create web-http 10.99.0.10:80 --protocol tcp --pool web",
                        "CreateListener",
                        "listener { name: 'web-http' vip: '10.99.0.10' protocol: PROTOCOL_TCP port: 80 pool: 'web' hash: HASH_FIELDS_FIVE_TUPLE }",
                        "id: 4 revision: 18",
                        "listener web-http created with id 4, revision 18"),
                write(
                        "listener create l [fd00:99::10]:53 --protocol udp --member-port 5353 --pool web",
                        "CreateListener",
                        "listener { name: 'l' pool: 'web' vip: 'fd00:99::10' protocol: PROTOCOL_UDP port: 53 member_port: 5353 hash: HASH_FIELDS_FIVE_TUPLE }",
                        "id: 4 revision: 18",
                        "listener l created with id 4, revision 18"),
                write(
                        "listener create l fd00:99::10 --port 8000-8100 --pool web",
                        "CreateListener",
                        "listener { name: 'l' pool: 'web' vip: 'fd00:99::10' protocol: PROTOCOL_TCP port: 8000 port_last: 8100 hash: HASH_FIELDS_FIVE_TUPLE }",
                        "id: 4 revision: 18",
                        "listener l created with id 4, revision 18"),
                write(
                        "listener create l 10.99.0.10:all --protocol udp --pool web",
                        "CreateListener",
                        "listener { name: 'l' pool: 'web' vip: '10.99.0.10' protocol: PROTOCOL_UDP all_ports: true hash: HASH_FIELDS_FIVE_TUPLE }",
                        "id: 4 revision: 18",
                        "listener l created with id 4, revision 18"),
                write(
                        "listener create l 10.99.0.10 --protocol any --pool web",
                        "CreateListener",
                        "listener { name: 'l' pool: 'web' vip: '10.99.0.10' protocol: PROTOCOL_ANY hash: HASH_FIELDS_FIVE_TUPLE }",
                        "id: 4 revision: 18",
                        "listener l created with id 4, revision 18"),
                write(
                        "listener delete web-http",
                        "DeleteListener",
                        "name: 'web-http'",
                        "revision: 18",
                        "listener web-http deleted, revision 18"),
                write(
                        "member create be1 10.20.0.2:8080 --pool web --segment p2",
                        "CreateMember",
                        """
                        member { name: "be1" address: "10.20.0.2:8080" pool: "web" segment: "p2"
                          admin: ADMIN_STATE_ENABLED }""",
                        "id: 4 revision: 18",
                        "member be1 created with id 4, revision 18"),
                write(
                        "member create be1 10.20.0.2:8080 --pool web --segment p2 --weight 0 --label rack=7",
                        "CreateMember",
                        """
                        member { name: "be1" address: "10.20.0.2:8080" pool: "web" segment: "p2" weight: 0
                          admin: ADMIN_STATE_ENABLED labels { key: "rack" value: "7" } }""",
                        "id: 4 revision: 18",
                        "member be1 created with id 4, revision 18"),
                write(
                        "lb create shop 10.99.0.10 --vip6 fd00:99::10 --label tier=web",
                        "CreateLoadBalancer",
                        "load_balancer { name: 'shop' vip: '10.99.0.10' vip6: 'fd00:99::10'"
                                + " state: LOAD_BALANCER_STATE_ENABLED labels { key: 'tier' value: 'web' } }",
                        "id: 4 revision: 18",
                        "load balancer shop created with id 4, revision 18"),
                write(
                        "lb create shop fd00:99::10 --disabled",
                        "CreateLoadBalancer",
                        "load_balancer { name: 'shop' vip6: 'fd00:99::10' state: LOAD_BALANCER_STATE_DISABLED }",
                        "id: 4 revision: 18",
                        "load balancer shop created with id 4, revision 18"),
                write(
                        "lb delete shop",
                        "DeleteLoadBalancer",
                        "name: 'shop'",
                        "revision: 18",
                        "load balancer shop deleted, revision 18"),
                write(
                        "listener create www 10.99.0.10:80 --lb shop --pool web",
                        "CreateListener",
                        "listener { name: 'www' vip: '10.99.0.10' protocol: PROTOCOL_TCP port: 80 pool: 'web'"
                                + " load_balancer: 'shop' hash: HASH_FIELDS_FIVE_TUPLE }",
                        "id: 4 revision: 18",
                        "listener www created with id 4, revision 18"),
                write(
                        "member delete web/be1",
                        "DeleteMember",
                        "pool: 'web' member: 'be1'",
                        "revision: 18",
                        "web/be1 deleted, revision 18"),
                write(
                        "member drain web/be1 --wait committed",
                        "DrainMember",
                        "pool: 'web' member: 'be1'",
                        "revision: 18",
                        "web/be1 drained, revision 18"),
                write(
                        "member enable web/be1 --wait none",
                        "EnableMember",
                        "pool: 'web' member: 'be1'",
                        "revision: 18",
                        "web/be1 enabled, revision 18"),
                write(
                        "member weight web/be1 3 --wait committed",
                        "SetMemberWeight",
                        "pool: 'web' member: 'be1' weight: 3",
                        "revision: 18",
                        "web/be1 has weight 3, revision 18"),
                write(
                        "member weight web/be1 300 --ramp 60s --steps 6 --wait committed",
                        "SetMemberWeight",
                        "pool: 'web' member: 'be1' weight: 300 ramp_millis: 60000 ramp_steps: 6",
                        "revision: 18",
                        "web/be1 has weight 300, reaches it in 60.0s, revision 18"),
                write(
                        "member ramp web/be1 3 --wait committed",
                        "SetMemberCeiling",
                        "pool: 'web' member: 'be1' ceiling: 3",
                        "revision: 18",
                        "web/be1 is capped at effective weight 3, revision 18"),
                write(
                        "listener create www 10.99.0.10:80 --pool web --when-empty fail-open",
                        "CreateListener",
                        "listener { name: 'www' vip: '10.99.0.10' protocol: PROTOCOL_TCP port: 80 pool: 'web'"
                                + " hash: HASH_FIELDS_FIVE_TUPLE when_empty: EMPTY_POLICY_FAIL_OPEN }",
                        "id: 4 revision: 18",
                        "listener www created with id 4, revision 18"),
                write(
                        "pool compact web --moved-max 40 --wait committed",
                        "CompactPool",
                        "pool: 'web' moved_max: 40",
                        "revision: 18 retired: 'be5' moved: 36 collateral: 36",
                        "pool web: removed 1 deleted members [be5], 36 slots moved (36 collateral), revision 18"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "listener create l 10.99.0.10 --pool web                  | --port is required",
                "listener create l 10.99.0.10:80 --port 81 --pool web     | --port '81' conflicts with port '80' of the VIP",
                "listener create l 10.99.0.10:http --pool web             | VIP port: 'http' is not a port, a range",
                "listener create l fd00::1 --port 80-all --pool web       | --port: '80-all' is not a port",
                "listener create l 10.99.0.10:80 --protocol any --pool web | VIP port '80' is not valid with --protocol any",
                "listener create l 10.99.0.10:80 --protocol sctp --pool web | --protocol: 'sctp' is not one of [tcp, udp, any]",
                "listener create l [fd00::1:80 --pool web                 | VIP: '[fd00::1:80' is neither",
                "listener create l 10.99.0.10:80 --pool web --when-empty open | --when-empty: 'open' is not one of drop",
                "segment create p2 10.20.0.0/24 --gateway n1              | --gateway: 'n1' is not NODE=ADDRESS",
                "pool create p --monitor udp --payload-hex 0g             | --payload-hex: '0g' is not valid hexadecimal",
                "pool create p --monitor udp --payload a --payload-hex 61 | --payload and --payload-hex are mutually exclusive"
            })
    void malformedArgumentsSendNoRequest(String line, String words) {
        CommandResult.at(node, line).endsWith(ExitCode.USAGE).prints(words).writes("");
        assertEquals(0, node.requests().size());
    }

    /** Returns a command, the call that it makes with both messages as text, and what it says then. */
    private static Arguments write(String line, String method, String request, String response, String done) {
        var call = ControlServiceGrpc.getServiceDescriptor().getMethods().stream()
                .filter(each -> method.equals(each.getBareMethodName()))
                .findFirst()
                .orElseThrow();
        return Arguments.of(
                line,
                method,
                message(call.getRequestMarshaller(), request),
                message(call.getResponseMarshaller(), response),
                done);
    }

    private static Message message(MethodDescriptor.Marshaller<?> type, String text) {
        var prototype = (Message) ((MethodDescriptor.PrototypeMarshaller<?>) type).getMessagePrototype();
        Message.Builder message = Objects.requireNonNull(prototype).toBuilder();
        try {
            TextFormat.merge(text, message);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(text, e);
        }
        return message.build();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("writes")
    void writeSendsOneRequestAndPrintsTheResult(
            String line, String method, Message request, Message response, String done) {
        node.answers(method, response);
        CommandResult ran =
                CommandResult.at(node, line).endsWith(ExitCode.SUCCESS).writes(done + "\n");
        assertEquals(request, node.onlyRequest());
        // Whose health counts is said once, where somebody may take it for that of the port.
        String advice = line.contains("--member-port") ? "--follow web --port 5353'\n" : "";
        assertTrue(advice.isEmpty() ? ran.err().isEmpty() : ran.err().endsWith(advice), ran::err);
    }

    @ParameterizedTest(name = "{0} -o json")
    @MethodSource("writes")
    void jsonOutputIsTheResponse(String line, String method, Message ignoredRequest, Message response, String ignored)
            throws Exception {
        node.answers(method, response);
        CommandResult.at(node, line + " -o json")
                .endsWith(ExitCode.SUCCESS)
                .writes(JsonFormat.printer().alwaysPrintFieldsWithNoPresence().print(response)
                        + System.lineSeparator());
    }

    @ParameterizedTest
    @CsvSource({
        "INVALID_ARGUMENT, FAILURE, 'rejected: weight 200 is outside 0..100; correct the value'",
        "NOT_FOUND, FAILURE, 'rejected: weight 200 is outside 0..100'",
        "ALREADY_EXISTS, FAILURE, rejected:",
        "FAILED_PRECONDITION, FAILURE, rejected:",
        "PERMISSION_DENIED, FAILURE, rejected:",
        "UNIMPLEMENTED, FAILURE, rejected: the node does not implement this RPC",
        "UNAVAILABLE, UNKNOWN, nothing was written",
        "UNKNOWN, UNKNOWN, the write may still be committed",
        "DEADLINE_EXCEEDED, UNKNOWN, --timeout",
        "INTERNAL, UNKNOWN, node error"
    })
    void errorIsOneLine(Status.Code code, ExitCode exit, String part) {
        node.fails(
                "SetMemberWeight",
                code.toStatus().withDescription("weight 200 is outside 0..100\n\tat io.quorumlb.Somewhere"));
        CommandResult ran = CommandResult.at(node, "member weight web/be1 200")
                .endsWith(exit)
                .prints(part)
                .writes("");
        assertEquals(1, ran.err().lines().count(), ran.err());
        assertEquals(1, node.requests().size());
    }
}
