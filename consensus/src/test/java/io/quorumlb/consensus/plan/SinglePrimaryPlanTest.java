package io.quorumlb.consensus.plan;

import static io.quorumlb.consensus.plan.PoolFixture.DOWN;
import static io.quorumlb.consensus.plan.PoolFixture.UP;
import static io.quorumlb.consensus.plan.PoolFixture.WEB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.generation.Primaries;
import io.quorumlb.consensus.machine.state.FormerLeases;
import io.quorumlb.consensus.model.Affinity;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.ListenerBuilder;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.PoolTimeout;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Primacy;
import io.quorumlb.consensus.webhook.TestWebhooks;
import io.quorumlb.consensus.webhook.WebhookCommand;
import io.quorumlb.consensus.webhook.WebhookEvent;
import io.quorumlb.consensus.webhook.WebhookQueue;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The planner and the state machine give a single-primary pool one member, and a fence between two. */
class SinglePrimaryPlanTest {
    private final PoolFixture web = PoolFixture.up(3);

    @BeforeEach
    void convert() {
        web.apply(new Command.SetSegmentGateways(new Segment(
                0,
                "p2",
                IpPrefix.parse("10.20.0.0/24"),
                new TreeMap<>(Map.of(new NodeId("n1"), Ipv4Address.parse("10.20.0.251"))))));
        web.apply(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        web.apply(new Command.UpdatePool("web", PoolFields.SINGLE_PRIMARY.to(true)));
        web.commit();
    }

    private Primacy primacy() {
        return web.current().primacy().orElseThrow();
    }

    private void requireFenceAndThen(int successor) {
        assertEquals(List.of(), web.eligible());
        assertEquals(web.current().number(), primacy().fence());
        assertEquals(Set.of(), web.state.membersWithConnections(WEB));
        web.commit();
        assertEquals(List.of(successor), web.eligible());
    }

    private static Listener listener() {
        return ListenerBuilder.builder()
                .preferredNodes(List.of())
                .name("db")
                .vip(IpAddress.parse("10.99.0.10"))
                .traffic(Traffic.port(Protocol.TCP, 5432))
                .hash(HashFields.FIVE_TUPLE)
                .affinity(Affinity.SLOT)
                .whenEmpty(new EmptyPolicy.Drop())
                .meta(ObjectMeta.NONE)
                .build();
    }

    private void createOtherPool() {
        web.apply(new Command.CreatePool(TestObjects.pool(
                        0, "other", HashAlgoVersion.V2, 1024, web.pool().monitor())
                .withForwarding(Forwarding.SOURCE_NAT)));
    }

    private String rejection(Command command) {
        return assertInstanceOf(
                        Outcome.Rejected.class,
                        StateMachine.apply(web.state, command).outcome())
                .message();
    }

    @Test
    void aConversionKeepsOneMemberAndIsUnleasedUntilConfirmed() {
        assertEquals(List.of(1), web.eligible());
        assertEquals(Set.of(1), web.state.membersWithConnections(WEB));
        assertTrue(primacy().unleased());
        web.apply(new Command.ConfirmLeases(WEB, web.current().number()));
        assertFalse(primacy().unleased());
        assertEquals(List.of(1), web.eligible());
    }

    @Test
    void aFailedPrimaryIsFencedAndDoesNotReturn() {
        web.apply(new Command.UpdateMember("web", "be3", MemberFields.PRIORITY.to(5)));
        web.see(DOWN, 1);
        web.commit();
        requireFenceAndThen(3);
        web.apply(new Command.UpdateMember("web", "be1", MemberFields.PRIORITY.to(9)));
        web.see(UP, 1);
        assertFalse(web.plan() instanceof Plan.Commit);
    }

    @Test
    void timedOutPrimaryWithoutASuccessorStaysUntilItsHostIsUnreachable() {
        web.see(DOWN, 1, 2, 3);
        web.timedOut.addAll(List.of(1, 2, 3));
        assertFalse(web.plan() instanceof Plan.Commit);

        web.add(4);
        web.see(DOWN, 4);
        web.commit();
        assertEquals(List.of(1), web.eligible());
        assertEquals(Set.of(1), web.state.membersWithConnections(WEB));

        web.unreachable.add(1);
        web.commit();
        assertEquals(List.of(), web.eligible());

        web.unreachable.clear();
        assertFalse(web.plan() instanceof Plan.Commit, "a timeout admits no member");
    }

    private List<String> fencedListeners() {
        assertEquals(
                web.state.formerLeases(),
                SnapshotCodec.fromWire(SnapshotCodec.toWire(web.state)).formerLeases());
        List<String> names = web.state.model().listeners().values().stream()
                .filter(listener -> FormerLeases.isFenced(web.state, listener))
                .map(Listener::name)
                .toList();
        web.state.formerLeases().forEach(lease -> web.apply(new Command.EndFormerLeases(lease.revision())));
        return names;
    }

    @Test
    void onlyAListenerThatTakesPortsFromAnotherSinglePrimaryPoolIsFenced() {
        createOtherPool();
        web.apply(new Command.UpdatePool("other", PoolFields.SINGLE_PRIMARY.to(true)));
        web.apply(new Command.CreateListener(
                "web", listener().withName("all").withTraffic(new Traffic.AllPorts(Protocol.TCP))));
        assertEquals(List.of(), fencedListeners());

        web.apply(new Command.CreateListener("other", listener()));
        assertEquals(List.of("db"), fencedListeners());

        web.apply(new Command.CreateListener(
                "other", listener().withName("cache").withTraffic(Traffic.port(Protocol.TCP, 6379))));
        assertEquals(List.of("cache"), fencedListeners());

        web.apply(new Command.DeleteListener("db"));
        assertEquals(List.of("all"), fencedListeners());

        web.apply(new Command.UpdatePool("web", PoolFields.LEASE.to(Duration.ofSeconds(2))));
        assertEquals(PoolTimeout.LEASE_DEFAULT, FormerLeases.longest(web.state, web.pool()));
        assertEquals(List.of(), fencedListeners());
        assertEquals(Duration.ofSeconds(2), FormerLeases.longest(web.state, web.pool()));
    }

    @Test
    void aLowerFeatureLevelRecordsNoFormerLease() {
        web.state = TestStates.before(Feature.FORMER_LEASES, web.state);
        web.apply(new Command.CreateListener("web", listener()));
        web.apply(new Command.DeleteListener("db"));
        assertEquals(List.of(), web.state.formerLeases());
    }

    @Test
    void aDrainedPrimaryLosesItsConnections() {
        web.drain(1);
        web.commit();
        requireFenceAndThen(2);
    }

    @Test
    void aDeletedPrimaryLosesItsConnections() {
        web.apply(new Command.DeleteMember("web", "be1"));
        web.commit();
        requireFenceAndThen(2);
    }

    @Test
    void aPromotionOutranksPriority() {
        web.apply(new Command.UpdateMember("web", "be2", MemberFields.PRIORITY.to(5)));
        web.apply(new Command.PromoteMember("web", "be3", web.current().number()));
        requireFenceAndThen(3);
    }

    @Test
    void aNewPrimaryIsQueuedForWebhooks() {
        web.apply(new Command.OnWebhooks(
                new WebhookCommand.Create(TestWebhooks.webhook("ops").withEvents(List.of("pool.primary")), 1)));
        web.apply(new Command.PromoteMember("web", "be2", web.current().number()));
        web.commit();
        web.apply(new Command.ConfirmLeases(WEB, web.current().number()));
        WebhookQueue queue = web.state.webhooks().find("ops").orElseThrow();
        WebhookEvent event = queue.head().orElseThrow().events().getFirst();
        assertEquals(1, queue.size());
        assertEquals(
                List.of("web", "be1", "be2", "10.20.0.2:8080"),
                List.of(event.name(), event.previousOwner(), event.owner(), event.address()));
        assertEquals(web.state, SnapshotCodec.fromWire(SnapshotCodec.toWire(web.state)));
    }

    @Test
    void aRestoreFencesThePrimaryAndAdmitsItAgain() {
        web.apply(new Command.PromoteMember("web", "be2", web.current().number()));
        web.commit();
        web.state = Primaries.fenceAll(web.state);
        requireFenceAndThen(2);
    }

    @Test
    void aSecondClaimantIsReportedUnlessStandbysAreHealthy() {
        assertEquals(List.of(Hold.SECOND_PRIMARY), PoolFixture.codes(web.plan()));
        web.apply(new Command.UpdatePool("web", PoolFields.HEALTHY_STANDBYS.to(true)));
        assertEquals(List.of(), PoolFixture.codes(web.plan()));
    }

    @Test
    void aMemberThatIsHeldUpGetsNothing() {
        web.see(DOWN, 2, 3);
        web.apply(new Command.HoldMember("web", "be2", Health.UP, 60_000, "test"));
        assertFalse(web.plan() instanceof Plan.Commit);
    }

    @Test
    void theStateMachineRejectsTwoMembersAndADirectSwitch() {
        var same = Command.CommitGeneration.repeating(web.current(), web.state.revision(), "test");
        assertEquals(
                "single-primary pool 'web' cannot have 2 members with traffic",
                rejection(same.withEffectiveWeights(new TreeMap<>(Map.of(1, 1, 2, 1)))));
        assertEquals(
                "single-primary pool 'web' admits a member only after a fence",
                rejection(same.withEffectiveWeights(new TreeMap<>(Map.of(2, 1)))));
    }

    @Test
    void settingsThatWouldBypassTheFenceAreRejected() {
        assertTrue(rejection(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.DIRECT)))
                .contains("use forwarding source_nat"));
        assertTrue(rejection(new Command.UpdatePool("web", PoolFields.MIN_ELIGIBLE.to(2)))
                .contains("set it to 1"));
        Listener listener = listener();
        createOtherPool();
        assertTrue(rejection(new Command.CreateListener("web", listener.withWhenEmpty(new EmptyPolicy.FailOpen())))
                .contains("use when_empty drop"));
        assertTrue(rejection(new Command.CreateListener(
                        "web", listener.withWhenEmpty(new EmptyPolicy.FallbackPool("other"))))
                .contains("use when_empty drop"));
        assertTrue(rejection(new Command.CreateListener(
                        "other", listener.withWhenEmpty(new EmptyPolicy.FallbackPool("web"))))
                .contains("falls back to single-primary pool"));
        web.apply(new Command.CreateListener("web", listener));
        assertTrue(rejection(new Command.SetListener("other", listener)).contains("cannot move from pool 'web'"));
    }

    @Test
    void aConversionIsRejectedWhileAFallbackPoolServes() {
        web.apply(new Command.UpdatePool("web", PoolFields.SINGLE_PRIMARY.to(false)));
        web.commit();
        createOtherPool();
        web.apply(new Command.CreateListener("web", listener().withWhenEmpty(new EmptyPolicy.FallbackPool("other"))));
        web.see(DOWN, 1, 2, 3);
        web.commit();

        String message = rejection(new Command.Batch(List.of(
                new Command.SetListener("web", listener()),
                new Command.UpdatePool("web", PoolFields.SINGLE_PRIMARY.to(true)))));

        assertTrue(message.contains("is served by its fallback pool"), message);
    }

    @Test
    void theWebhookEventNamesAPredecessorThatWasDeleted() {
        web.apply(new Command.OnWebhooks(
                new WebhookCommand.Create(TestWebhooks.webhook("ops").withEvents(List.of("pool.primary")), 1)));
        web.apply(new Command.DeleteMember("web", "be1"));
        web.commit();
        web.commit();

        WebhookEvent event = web.state
                .webhooks()
                .find("ops")
                .orElseThrow()
                .head()
                .orElseThrow()
                .events()
                .getFirst();
        assertEquals(List.of("10.20.0.1:8080", "be2"), List.of(event.previousOwner(), event.owner()));
    }
}
