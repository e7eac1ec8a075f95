package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.testbed.FlatFixture.FAR_MEMBER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.connection.RetryCounts;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.hash.SlotFormula;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.sourcenat.log.ConnectionLog;
import io.quorumlb.ovs.sourcenat.log.LoggedServices;
import io.quorumlb.ovs.sourcenat.log.RotatedFile;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.OvsTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Opens real connections to members that refuse them, ignore them or respond late. */
public class RetryPacketsTest extends ThreeNodeFixture {
    private static final List<Integer> MEMBERS = List.of(1, 2, FAR_MEMBER);

    /** A member's firewall rule. It ignores the probes for earlier tests' connections, whose sequence number is 0. */
    enum Fault {
        RESET("input", "tcp dport 8080 tcp flags syn tcp sequence != 0 counter reject with tcp reset"),
        ICMP("input", "tcp dport 8080 tcp flags syn tcp sequence != 0 counter reject with icmpx type port-unreachable"),
        SILENCE("input", "tcp dport 8080 tcp flags syn tcp sequence != 0 counter drop"),
        /** The server has the handshake, and its SYN-ACKs arrive only after the rule's end. */
        DELAY("output", "tcp sport 8080 tcp flags & (syn | ack) == syn | ack tcp ackseq != 1 counter drop");

        private final String table;

        Fault(String hook, String rule) {
            table = "table inet test { chain %1$s { type filter hook %1$s priority 0; %2$s; }; }".formatted(hook, rule);
        }
    }

    static Stream<Arguments> faults() {
        return Stream.of(IpFamily.values())
                .flatMap(family ->
                        Stream.of(Fault.RESET, Fault.ICMP, Fault.SILENCE).map(fault -> Arguments.of(family, fault)));
    }

    @AfterEach
    void removeFirewalls() {
        net.members().forEach(member -> member.namespace().run("nft", "flush ruleset"));
    }

    private static void inject(Fault fault, int... members) {
        for (int member : members) {
            net.member(member).namespace().run("nft", fault.table);
        }
    }

    /** Returns the number of packets that a member's fault has hit. */
    private static int hits(int member) {
        return Integer.parseInt(
                net.member(member).namespace().run("nft", "list ruleset").replaceAll("(?s).*packets (\\d+).*", "$1"));
    }

    private ServedPool all() {
        return pool(1, 2, FAR_MEMBER).withConnectAttempts(3);
    }

    /** Starts with an empty memory of the members' responses. */
    private void start(ServedPool pool) throws DatapathException {
        net.node(1).stopController();
        serve(pool);
        Conditions.await(() -> net.node(1).nat().replicator().status().unknown().isEmpty() && hasLease());
    }

    private static boolean hasLease() {
        String bridge = "unix:" + net.node(1).ovs().directory().resolve(PrivateSwitch.BRIDGE + ".mgmt");
        return OvsTools.run(List.of(
                        "ovs-ofctl", "-O", "OpenFlow15", "dump-flows", bridge, "table=" + FlowKey.RETRY_LEASE_TABLE))
                .contains("hard_timeout");
    }

    /** Returns an unused port from which the far client's connection to a port of the VIP tries a member first. */
    private int portFor(ServedPool pool, int member, int vipPort) {
        while (true) {
            var request = new Tuple(FlatFixture.farClient(family), vip(), Tuple.TCP, nextPort++, vipPort);
            int slot = SlotFormula.slot(
                    SlotFunction.MULTIPATH,
                    HashFields.FIVE_TUPLE,
                    request,
                    POOL,
                    pool.table().slots());
            if (pool.table().owner(slot) == 10 * POOL + member) {
                return request.sourcePort();
            }
        }
    }

    private Connection connectTrying(int member) {
        return connect(net.farClient(), 80, portFor(all(), member, 80));
    }

    private String attemptTrying(ServedPool pool, int member) {
        return net.farClient().result("open", vip(), 80, Await.HANG.toSeconds(), portFor(pool, member, 80));
    }

    private static RetryCounts counts(int member) {
        return net.node(1)
                .nat()
                .replicator()
                .status()
                .totals()
                .retries()
                .getOrDefault(10 * POOL + member, RetryCounts.NONE);
    }

    /** Returns the number of handshakes that the members' servers have completed. */
    private static int completed() {
        return net.members().stream()
                .map(member -> member.namespace().run("nstat", "-asz", "TcpPassiveOpens"))
                .mapToInt(output ->
                        Integer.parseInt(output.lines().toList().getLast().split(" +", -1)[1]))
                .sum();
    }

    private static void awaitNoHandshake() {
        for (FlatHost member : net.members()) {
            Conditions.await(() ->
                    member.namespace().run("ss", "-Htn", "state", "syn-recv").isBlank());
        }
    }

    @ParameterizedTest
    @MethodSource("faults")
    void onlyWorkingMemberGetsEveryConnection(IpFamily tested, Fault fault) throws DatapathException {
        family = tested;
        start(all());
        inject(fault, 1, FAR_MEMBER);
        int before = completed();

        List<Connection> connections = List.of(connectTrying(1), connectTrying(FAR_MEMBER));

        for (Connection connection : connections) {
            assertEquals(net.member(2), connection.server());
            assertEquals(FlatHost.OK, connection.echo(200_000));
        }
        assertEquals(before + 2, completed());
        Conditions.await(() -> counts(2).accepted() == 2, () -> counts(2).toString());
        for (int failed : List.of(1, FAR_MEMBER)) {
            RetryCounts counts = counts(failed);
            assertTrue((fault == Fault.SILENCE ? counts.unanswered() : counts.refused()) > 0, counts.toString());
        }
    }

    @ParameterizedTest
    @EnumSource
    void retriedConnectionIsCopiedAndSurvivesAMove(IpFamily tested) throws DatapathException {
        family = tested;
        start(all());
        inject(Fault.RESET, 1);
        Connection connection = connectTrying(1);
        awaitCopied(connection);

        steer(2, 3);

        assertEquals(FlatHost.OK, connection.echo(10_000));
        assertEquals(FlatHost.OK, connection.serverSpeaks());
    }

    @ParameterizedTest
    @MethodSource("faults")
    void clientIsRefusedAfterTheLastAttempt(IpFamily tested, Fault fault) throws DatapathException {
        family = tested;
        ServedPool pool = all().withConnectAttempts(2);
        start(pool);
        // A silent member may be slow, so it ends no handshake. The others then try the other kind of refusal.
        inject(fault == Fault.SILENCE ? Fault.RESET : fault, 1);
        inject(fault == Fault.SILENCE ? Fault.ICMP : fault, 2, FAR_MEMBER);

        assertEquals(FlatHost.REFUSED, attemptTrying(pool, 1));

        assertEquals(
                1, Stream.of(2, FAR_MEMBER).filter(member -> hits(member) > 0).count());
        Conditions.await(() -> counts(1).failed() == 1, () -> counts(1).toString());
    }

    @ParameterizedTest
    @EnumSource
    void slowPoolServesOnceAndLosesNoHandshake(IpFamily tested) throws DatapathException {
        family = tested;
        start(all());
        inject(Fault.DELAY, 1, 2, FAR_MEMBER);
        int before = completed();
        var opening = CompletableFuture.supplyAsync(() -> connectTrying(1));
        Conditions.await(() -> MEMBERS.stream().allMatch(member -> hits(member) > 0));

        removeFirewalls();

        assertEquals(FlatHost.OK, opening.join().echo(200_000));
        awaitNoHandshake();
        assertEquals(before + 1, completed());
    }

    @Test
    void firstMemberKeepsAConnectionThatItAcceptsLate() throws DatapathException {
        start(all());
        inject(Fault.DELAY, 1);
        inject(Fault.RESET, 2, FAR_MEMBER);
        var opening = CompletableFuture.supplyAsync(() -> connectTrying(1));
        Conditions.await(() -> hits(2) > 0 && hits(FAR_MEMBER) > 0);

        net.member(1).namespace().run("nft", "flush ruleset");

        assertEquals(net.member(1), opening.join().server());
        assertEquals(FlatHost.OK, opening.join().echo(200_000));
        awaitCopied(opening.join());
    }

    @Test
    void silentTrialsDoNotWithholdARefusalForGood() throws DatapathException {
        start(all());
        inject(Fault.RESET, 1);
        inject(Fault.SILENCE, 2, FAR_MEMBER);

        assertEquals(FlatHost.REFUSED, attemptTrying(all(), 1));
    }

    @Test
    void clientThatSendsNoFurtherSynGetsTheRefusal() throws DatapathException {
        start(all());
        inject(Fault.RESET, 1);
        String once = "table inet test { chain output { type filter hook output priority 0;"
                + " tcp flags syn limit rate over 1/hour burst 1 packets drop; }; }";
        net.farClient().namespace().run("nft", once);
        try {
            assertEquals(FlatHost.REFUSED, attemptTrying(all(), 1));
        } finally {
            net.farClient().namespace().run("nft", "flush ruleset");
        }
    }

    @Test
    void drainedMemberIsNeverTried() throws DatapathException {
        ServedPool pool = pool(1).with(all().members()).withConnectAttempts(3);
        start(pool);
        inject(Fault.RESET, 1, 2, FAR_MEMBER);

        assertEquals(FlatHost.REFUSED, attemptTrying(pool, 1));

        assertEquals(List.of(0, 0), List.of(hits(2), hits(FAR_MEMBER)));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void refusalPassesWithoutAController(IpFamily tested, Fault fault) throws DatapathException {
        family = tested;
        start(all());
        net.node(1).nat().stop();
        Conditions.await(() -> !hasLease());
        if (fault == Fault.SILENCE) {
            inject(fault, 1);
            var opening = CompletableFuture.supplyAsync(() -> connectTrying(1));
            Conditions.await(() -> hits(1) > 1);
            removeFirewalls();
            assertEquals(net.member(1), opening.join().server());
        } else {
            inject(fault, 1);
            assertEquals(FlatHost.REFUSED, attemptTrying(all(), 1));
        }
    }

    @Test
    void withheldRefusalIsRepeatedAfterTheControllersDeath() throws DatapathException {
        start(all());
        inject(Fault.RESET, 1, 2, FAR_MEMBER);
        var attempt = CompletableFuture.supplyAsync(() -> attemptTrying(all(), 1));
        Conditions.await(() -> hits(1) > 0);

        net.node(1).nat().stop();

        assertEquals(FlatHost.REFUSED, attempt.join());
    }

    @Test
    void poolWithOneAttemptPassesTheRefusal() throws DatapathException {
        start(all());
        serve(all().withConnectAttempts(1));
        inject(Fault.RESET, 1);

        assertEquals(FlatHost.REFUSED, attemptTrying(all(), 1));
        assertEquals(RetryCounts.NONE, counts(1));
    }

    @Test
    void portRangeKeepsItsPortAndAReusedClientPortIsRetriedAgain() throws DatapathException {
        start(all());
        inject(Fault.RESET, 1);
        int port = portFor(all(), 1, PORT);

        for (int use = 0; use < 3; use++) {
            Connection connection = connect(net.farClient(), PORT, port);
            assertNotEquals(net.member(1), connection.server());
            awaitCopied(connection);
            net.farClient().reset(connection.greeting());
            awaitClosed(port);
        }
    }

    @Test
    void membersResetOfAnOpenConnectionReachesTheClient() throws DatapathException {
        start(all());
        Connection connection = connectTrying(1);

        connection.server().abort(connection.greeting());

        assertEquals(RESET, net.farClient().hear(connection.greeting()));
    }

    @Test
    void connectionLogNamesTheMemberAndTheCause(@TempDir Path directory) throws DatapathException, IOException {
        Path file = directory.resolve("log.jsonl");
        LoggedServices services = (_, member) -> Optional.of(new LoggedServices.Names("web", "web/be" + member));
        try (var log = new ConnectionLog(
                "n1", () -> Optional.of(services), new RotatedFile(file, 1 << 20, 2), 100, InstantSource.system())) {
            net.node(1).nat().logTo(log);
            start(all());
            inject(Fault.RESET, 1);
            Connection connection = connectTrying(1);
            Conditions.await(() -> Files.exists(file) && Files.readString(file).contains("refused\"}\n"));

            JsonNode retry = Files.readAllLines(file).stream()
                    .filter(line -> line.contains("retry"))
                    .map(new JsonMapper()::readTree)
                    .findFirst()
                    .orElseThrow();
            assertEquals(
                    List.of("retry", "web/be71", "refused", "10.9.0.51:" + connection.port(), "10.1.0.21:8080"),
                    Stream.of("event", "member", "cause", "client", "server")
                            .map(field -> retry.get(field).asString())
                            .toList());
        } finally {
            net.node(1).nat().logTo(ConnectionLog.OFF);
            net.node(1).stopController();
        }
    }
}
