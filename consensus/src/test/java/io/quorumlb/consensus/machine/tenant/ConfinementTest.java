package io.quorumlb.consensus.machine.tenant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.RandomCommands;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.AuditInfo;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.RequestCache;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.ConfigObject;
import io.quorumlb.consensus.model.DnsSource;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Labels;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.ProbeTls;
import io.quorumlb.consensus.wire.EntryCodec;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.net.ConnectionFilter;
import io.quorumlb.net.ConnectionReset;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lets tenants try every command of random histories. */
@Tag("slow")
class ConfinementTest {
    private static final List<LabelSelector> SELECTORS = Stream.of(
                    "key0=value 0", "key1=value 1", "key2=value 2", "key0=value 1")
            .map(LabelSelector::parse)
            .toList();

    @Test
    void noCommandChangesAnythingOutsideTheSelector() {
        int changes = 0;
        for (long seed = 0; seed < 30; seed++) {
            var commands = new RandomCommands(seed);
            ClusterState state = commands.initialState();
            for (int step = 0; step < 300; step++) {
                Command command = commands.next(state);
                for (LabelSelector selector : SELECTORS) {
                    Command write = asTenant(selector, command);
                    ClusterState after = StateMachine.apply(state, write).state();
                    assertEquals(outside(selector, state), outside(selector, after), write::toString);
                    if (after.revision() != state.revision()) {
                        changes++;
                        assertEquals(write, EntryCodec.fromWire(EntryCodec.toWire(write)));
                        assertEquals(
                                after.requests(),
                                SnapshotCodec.fromWire(SnapshotCodec.toWire(after))
                                        .requests());
                    }
                }
                state = StateMachine.apply(state, command).state();
            }
        }
        assertTrue(changes > 50, "tenants made only %d changes".formatted(changes));
    }

    @Test
    void resetMustNameOnlyListenersOfTheTenant() {
        ClusterState state = LongStream.range(0, 100)
                .mapToObj(seed -> RandomCommands.state(seed, 400))
                .filter(drawn -> !drawn.model().listeners().isEmpty())
                .findFirst()
                .orElseThrow()
                .withRequests(RequestCache.none());
        var foreign = new ConnectionFilter(
                new TreeSet<>(state.model().listeners().keySet()),
                new TreeSet<>(),
                Optional.empty(),
                0,
                new TreeSet<>(),
                0);

        for (ConnectionFilter filter : List.of(ConnectionFilter.ALL, foreign)) {
            var reset = new Command.ResetConnections(new ConnectionReset(filter, 1));
            Outcome outcome = StateMachine.apply(state, asTenant(LabelSelector.parse("team=a"), reset))
                    .outcome();
            assertTrue(outcome.toString().contains("FORBIDDEN"), outcome::toString);
        }
    }

    @Test
    void writeNeedsTheLevelAtWhichEveryNodeChecksIt() {
        Command write = asTenant(SELECTORS.getFirst(), new Command.DeletePool("web"));
        assertEquals(2, FeatureLevels.unmetLevel(write, 1).orElseThrow());
    }

    private static Command asTenant(LabelSelector selector, Command command) {
        var author = new AuditInfo(new Caller("tina", Role.TENANT, "", selector), "Apply", "", new NodeId("n1"));
        return new Command.Requested(
                new Origin(
                        new RequestId("tenant"),
                        "content",
                        0,
                        OptionalLong.empty(),
                        OptionalLong.empty(),
                        Optional.of(author)),
                command instanceof Command.Requested write ? write.command() : command);
    }

    private static List<Object> outside(LabelSelector selector, ClusterState state) {
        Model model = state.model();
        List<ConfigObject> foreign = Stream.of(model.pools(), model.members(), model.listeners(), model.loadBalancers())
                .<ConfigObject>flatMap(objects -> objects.values().stream())
                .filter(object -> !(object instanceof Member member && member.retired()))
                .filter(object -> !selector.matches(object.meta().labels()))
                .toList();
        List<List<Member>> inForeignPools = model.pools().values().stream()
                .filter(foreign::contains)
                .map(pool -> model.membersOf(pool.id()))
                .toList();
        return List.of(
                foreign, inForeignPools, model.segments(), state.nodes(), state.featureLevel(), state.connectionTag());
    }

    @Test
    void onlyAnOperatorGivesAPoolADnsName() {
        var monitor = TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofSeconds(1), 1, 1);
        var create = new Command.CreatePool(TestObjects.pool(0, "web", HashAlgoVersion.V2, 256, monitor)
                .withDns(Optional.of(DnsSource.withDefaults("web.test", 80)))
                .withMeta(ObjectMeta.NONE.withLabels(new Labels(new TreeMap<>(Map.of("team", "a"))))));

        Outcome outcome = StateMachine.apply(TestStates.latest(), asTenant(LabelSelector.parse("team=a"), create))
                .outcome();

        assertTrue(outcome.toString().contains("cannot change the DNS name"), outcome::toString);
    }

    @Test
    void onlyAnOperatorGivesAPoolAClientCertificate() {
        var check = new MonitorCheck.Tls(new ProbeTls(new ProbeTls.Trust.SystemCas(), "", "probe"));
        var create = new Command.CreatePool(TestObjects.pool(
                        0,
                        "web",
                        HashAlgoVersion.V2,
                        256,
                        TestObjects.monitor(check, Duration.ofSeconds(1), Duration.ofSeconds(1), 1, 1))
                .withMeta(ObjectMeta.NONE.withLabels(new Labels(new TreeMap<>(Map.of("team", "a"))))));
        LabelSelector selector = LabelSelector.parse("team=a");
        ClusterState empty = TestStates.latest();

        Outcome rejected = StateMachine.apply(empty, asTenant(selector, create)).outcome();
        Outcome unrelated = StateMachine.apply(
                        StateMachine.apply(empty, create).state(),
                        asTenant(selector, new Command.UpdatePool("web", PoolFields.MIN_ELIGIBLE.to(2))))
                .outcome();

        assertTrue(rejected.toString().contains("uses a client certificate"), rejected::toString);
        assertInstanceOf(Outcome.Done.class, unrelated);
    }
}
