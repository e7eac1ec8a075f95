package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.proto.v1.ConnectionTableState;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.GenerationCause;
import io.quorumlb.proto.v1.HashFields;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.OnFailure;
import io.quorumlb.storm.history.Connection.Outcome;
import io.quorumlb.storm.history.Connection.Transport;
import io.quorumlb.storm.history.Disruption.Kind;
import io.quorumlb.storm.history.History;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ConnectionRuleTest {
    private static final GenerationCause HEALTH = GenerationCause.GENERATION_CAUSE_HEALTH;
    private static final GenerationCause CONFIGURATION = GenerationCause.GENERATION_CAUSE_CONFIGURATION;

    private static Scenario nat() {
        return new Scenario();
    }

    private static Scenario sourceNat() {
        return new Scenario(120, pool -> pool.setForwarding(Forwarding.FORWARDING_SOURCE_NAT));
    }

    /** Adds the reset of a connection to be1 that worked from 10 s until 31 s. */
    private static Scenario reset(Scenario scenario) {
        return scenario.reset("be1", 10, 31, 32);
    }

    private static void assertAllowed(String cause, Scenario scenario) {
        Edits.assertAllowed(Rule.CONNECTIONS, cause, scenario.history());
    }

    private static Finding assertForbidden(Scenario scenario) {
        return Edits.assertViolates(Rule.CONNECTIONS, "broke without an allowed cause", scenario.history());
    }

    @Test
    void onlyTheKilledMembersConnectionsBreak() {
        assertAllowed("member killed", reset(nat().fault(Kind.KILL_MEMBER, 30, 40, "be1")));
        assertForbidden(reset(nat().fault(Kind.KILL_MEMBER, 30, 40, "be2").generation(31.5, HEALTH)));
    }

    @Test
    void distantClientMayBeSlowButIsResetOnlyForACause() {
        assertForbidden(sourceNat().distant(30, 34, Outcome.RESET));
        assertAllowed(
                "member killed",
                sourceNat()
                        .distant(10, 14, Outcome.OK)
                        .distant(30, 34, Outcome.RESET)
                        .fault(Kind.KILL_MEMBER, 33, 40, "be1"));
    }

    @Test
    void faultThatTheConnectionSurvivedOrThatCameLaterIsNoCause() {
        assertForbidden(reset(nat().fault(Kind.KILL_MEMBER, 15, 20, "be1")));
        assertForbidden(reset(nat().fault(Kind.KILL_MEMBER, 33, 40, "be1")));
    }

    @Test
    void pausedMemberLosesConnectionsOnlyByAVerdictInAResetPool() {
        assertAllowed(
                "failed its health check",
                reset(nat().fault(Kind.PAUSE_MEMBER, 30, 40, "be1").generation(31.9, HEALTH)));
        assertForbidden(reset(nat().fault(Kind.PAUSE_MEMBER, 30, 40, "be1")));
        Supplier<Scenario> draining =
                () -> new Scenario(120, pool -> pool.setOnFailure(OnFailure.ON_FAILURE_DRAIN)).generation(31.9, HEALTH);
        assertForbidden(reset(draining.get().fault(Kind.PAUSE_MEMBER, 30, 40, "be1")));
        assertAllowed("failed its health check", reset(draining.get().fault(Kind.UNPLUG_MEMBER, 28, 40, "be1")));
    }

    @Test
    void connectionBreaksWithItsNextPacketWhileItsMemberIsDown() {
        assertAllowed(
                "failed its health check",
                reset(nat().fault(Kind.PAUSE_MEMBER, 15, 31, "be1").generation(16.9, HEALTH)));
        assertForbidden(reset(nat().fault(Kind.PAUSE_MEMBER, 15, 20, "be1").generation(16.9, HEALTH)));
    }

    @Test
    void blindNodesRemoveNoMemberWhileOneNodeSeesIt() {
        assertForbidden(
                reset(nat().fault(Kind.BLIND_OBSERVER, 29, 40, "n1", "n2").generation(31.9, HEALTH)));
        assertAllowed(
                "failed its health check",
                reset(nat().fault(Kind.BLIND_OBSERVER, 29, 40, "n1", "n2", "n3").generation(31.9, HEALTH)));
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "PAUSE_NODE",
                "UNPLUG_NODE",
                "RESTART_OVS",
                "WIPE_FLOWS",
                "KILL_CONTROLLER",
                "PARTITION_CONTROL",
                "BGP_LOSS",
                "MAINTENANCE",
                "REPLACE_NODE"
            })
    void oneNodesFaultBreaksNothing(Kind kind) {
        Finding finding =
                assertForbidden(reset(sourceNat().fault(kind, 30, 40, "n2").generation(31, CONFIGURATION)));
        assertEquals(3, finding.story().size(), finding::toString);
    }

    @Test
    void secondFailureBreaksTrackedConnectionsOnlyBeforeTheFirstNodeHasRecovered() {
        UnaryOperator<Scenario> both = scenario -> reset(
                scenario.withWitness("n1").fault(Kind.RESTART_OVS, 20, 22, "n2").fault(Kind.UNPLUG_NODE, 30, 40, "n3"));
        assertForbidden(both.apply(sourceNat()));
        UnaryOperator<History> filling = history -> Edits.clusters(
                history,
                20,
                33,
                status -> status.getNodesBuilder(1)
                        .getReportBuilder()
                        .getDatapathBuilder()
                        .getConnectionTableBuilder()
                        .setState(ConnectionTableState.CONNECTION_TABLE_STATE_FILLING));
        Edits.assertAllowed(
                Rule.CONNECTIONS,
                "second node failure",
                filling.apply(both.apply(sourceNat()).history()));
        Edits.assertViolates(
                Rule.CONNECTIONS, "", filling.apply(both.apply(nat()).history()));
    }

    @Test
    void intactNodeSuppliesTheSourceNatConnectionsFromBeforeTwoFailures() {
        Supplier<Scenario> both =
                () -> sourceNat().fault(Kind.KILL_CONTROLLER, 15, 35, "n2").fault(Kind.RESTART_OVS, 30, 31, "n3");
        assertAllowed("second node failure", both.get().reset("be1", 14.5, 31, 32));
        assertAllowed("second node failure", reset(both.get().withWitness("n1")));
        assertForbidden(reset(both.get()));
    }

    @Test
    void youngSourceNatConnectionIsLostOnlyWithItsOwnNode() {
        Function<String, Scenario> ownedBy = owner -> sourceNat()
                .ownedBy(owner)
                .fault(Kind.UNPLUG_NODE, 30, 40, "n2")
                .commit(30.4, "vip { address: '10.99.0.10' owner: 'n3' }")
                .reset("be1", 29.5, 29.6, 32);
        assertAllowed("handshake in flight", ownedBy.apply("n2"));
        assertForbidden(ownedBy.apply("n1"));
    }

    @Test
    void newPoolExcusesOnlyItsOwnConnections() {
        IntFunction<Scenario> fallbackFrom = second -> nat().createPool(20, "spare")
                .changeListener(second, listener -> listener.setFallbackPool("spare"))
                .reset("be1", 24, 25, 26);
        assertAllowed("new pool", fallbackFrom.apply(21));
        assertForbidden(fallbackFrom.apply(60));
    }

    @Test
    void restartedSwitchLosesItsConnectionsIfItIsCutFromTheOnlyOtherForwarder() {
        UnaryOperator<Scenario> cut = scenario ->
                reset(scenario.fault(Kind.CUT_GOSSIP, 29, 40, "n1", "n2").fault(Kind.RESTART_OVS, 30, 31, "n1"));
        assertAllowed("second node failure", cut.apply(sourceNat().withWitness("n3")));
        assertForbidden(cut.apply(sourceNat()));
        assertAllowed(
                "second node failure",
                reset(sourceNat().fault(Kind.PARTITION_CONTROL, 25, 40, "n1").fault(Kind.RESTART_OVS, 30, 31, "n1")));
        assertForbidden(
                reset(sourceNat().fault(Kind.PARTITION_CONTROL, 25, 40, "n1").fault(Kind.UNPLUG_NODE, 30, 35, "n1")));
    }

    @Test
    void cutOffNodeResetsOnlyConnectionsYoungerThanAChangeThatItMissed() {
        assertAllowed(
                "node missed a change",
                nat().fault(Kind.PARTITION_LOG, 20, 40, "n3")
                        .generation(25, CONFIGURATION)
                        .reset("be1", 27, 31, 32));
        assertForbidden(reset(nat().fault(Kind.PARTITION_LOG, 20, 40, "n3").generation(25, CONFIGURATION)));
        assertForbidden(nat().generation(15, CONFIGURATION)
                .fault(Kind.PARTITION_LOG, 20, 40, "n3")
                .reset("be1", 27, 31, 32));
        assertForbidden(nat().fault(Kind.PARTITION_LOG, 20, 40, "n3")
                .generation(25, CONFIGURATION)
                .reset("be1", 27, 50, 51));
    }

    @Test
    void staleStandbyOnlyRelaysSourceNatReplies() {
        Function<String, Scenario> ownedBy = owner -> sourceNat()
                .ownedBy(owner)
                .fault(Kind.PARTITION_LOG, 20, 40, "n3")
                .generation(25, CONFIGURATION)
                .reset("be1", 27, 31, 32);
        assertAllowed("node missed a change", ownedBy.apply("n3"));
        assertForbidden(ownedBy.apply("n1"));
    }

    @Test
    void connectionIsEstablishedOneSecondAfterItsHandshake() {
        assertAllowed(
                "handshake in flight",
                sourceNat().fault(Kind.UNPLUG_NODE, 30, 40, "n2").reset("be1", 29.5, 29.6, 32));
        assertForbidden(sourceNat().fault(Kind.UNPLUG_NODE, 30, 40, "n2").reset("be1", 28.5, 29.6, 32));
    }

    @Test
    void plannedMoveKeepsAYoungSourceNatConnection() {
        assertForbidden(sourceNat().fault(Kind.MAINTENANCE, 30, 40, "n2").reset("be1", 29.5, 29.6, 32));
    }

    @ParameterizedTest
    @EnumSource(names = {"KILL_CONTROLLER", "PARTITION_CONTROL"})
    void sourceNatConnectionThatItsControllerCouldNotCopyIsLostWithItsSwitch(Kind kind) {
        UnaryOperator<Scenario> lost =
                scenario -> scenario.fault(kind, 20, 35, "n2").fault(Kind.UNPLUG_NODE, 30, 40, "n2");
        assertAllowed("unprotected connection", lost.apply(sourceNat()).reset("be1", 19.5, 29, 32));
        assertForbidden(lost.apply(sourceNat()).reset("be1", 18.5, 29, 32));
        assertForbidden(lost.apply(sourceNat().ownedBy("n1")).reset("be1", 25, 29, 32));
        assertForbidden(lost.apply(nat()).reset("be1", 25, 29, 32));
    }

    @Test
    void restartedControllerProtectsItsConnectionsAgain() {
        Supplier<Scenario> restarted =
                () -> sourceNat().fault(Kind.KILL_CONTROLLER, 15, 25, "n2").reset("be1", 20, 26, 36);
        assertAllowed("unprotected connection", restarted.get().fault(Kind.UNPLUG_NODE, 27.5, 40, "n2"));
        assertForbidden(restarted.get().fault(Kind.UNPLUG_NODE, 31, 40, "n2"));
    }

    @Test
    void sourceNatUdpFlowLastsForThePoolsTimeout() {
        assertAllowed("idle timeout", sourceNat().broken(Transport.UDP, Outcome.MOVED, "be1", 10, 11, 72, 72));
        assertForbidden(sourceNat().broken(Transport.UDP, Outcome.MOVED, "be1", 10, 11, 70, 70));
    }

    @Test
    void dnsFlowIsCopiedOnlyFromItsSecondExchange() {
        IntFunction<Scenario> moved = port -> sourceNat()
                .changeListener(2, listener -> listener.setPort(port))
                .generation(25, CONFIGURATION)
                .fault(Kind.MAINTENANCE, 30, 40, "n2");
        assertAllowed(
                "single exchange", moved.apply(53).broken(Transport.UDP, Outcome.MOVED, "be1", 20, 20.001, 35, 35));
        assertForbidden(moved.apply(53).broken(Transport.UDP, Outcome.MOVED, "be1", 20, 22, 35, 35));
        assertForbidden(moved.apply(54).broken(Transport.UDP, Outcome.MOVED, "be1", 20, 20.001, 35, 35));
    }

    @Test
    void drainAndPlainDeletionKeepConnectionsButDeletionAfterADrainCutsThem() {
        assertForbidden(reset(nat().drain(31, "be1")));
        assertForbidden(reset(nat().delete(31, "be1")));
        assertAllowed("drained member deleted", reset(nat().drain(20, "be1").delete(31, "be1")));
        assertForbidden(reset(nat().drain(20, "be2").delete(31, "be2")));
    }

    @Test
    void connectionThatOutlivesItsDeletedMemberIsUnprotectedExceptWithSourceNat() {
        UnaryOperator<Scenario> deleted = scenario -> scenario.drain(15, "be1").delete(20, "be1");
        UnaryOperator<Scenario> back = scenario -> deleted.apply(scenario).create(25, "be1");
        assertAllowed(
                "drained member deleted",
                back.apply(nat()).generation(85, CONFIGURATION).reset("be1", 10, 80, 90));
        assertForbidden(back.apply(nat()).reset("be1", 10, 80, 90));
        assertForbidden(deleted.apply(nat()).generation(85, CONFIGURATION).reset("be1", 10, 80, 90));
        assertForbidden(back.apply(nat()).generation(85, CONFIGURATION).reset("be1", 40, 80, 90));
        assertForbidden(back.apply(sourceNat()).generation(85, CONFIGURATION).reset("be1", 10, 80, 90));
    }

    @Test
    void deletedMemberLosesItsConnectionsWithItsHost() {
        assertAllowed("host unreachable", reset(nat().delete(20, "be1").fault(Kind.UNPLUG_MEMBER, 28, 40, "be1")));
        assertForbidden(reset(nat().delete(20, "be1").fault(Kind.PAUSE_MEMBER, 28, 40, "be1")));
        assertForbidden(reset(nat().fault(Kind.UNPLUG_MEMBER, 28, 40, "be1")));
    }

    @Test
    void onlyAHoldDownCutsConnections() {
        assertAllowed("member held down", reset(nat().hold(31, "be1", HeldAs.HELD_AS_DOWN)));
        assertForbidden(reset(nat().hold(31, "be1", HeldAs.HELD_AS_UP)));
        assertForbidden(reset(nat().hold(12, "be1", HeldAs.HELD_AS_DOWN).hold(15, "be1", HeldAs.HELD_AS_UNSPECIFIED)));
    }

    @Test
    void listenerKeepsConnectionsWhenItsHashChangesButNotItsPort() {
        assertForbidden(
                reset(nat().changeListener(31, listener -> listener.setHash(HashFields.HASH_FIELDS_ADDRESSES))));
        assertAllowed("listener deleted or moved", reset(nat().changeListener(31, listener -> listener.setPort(81))));
    }

    @Test
    void idleConnectionLastsForTheConfiguredTimeout() {
        Supplier<Scenario> scenario = () -> new Scenario(120, pool -> pool.setTcpIdleTimeoutMillis(60_000));
        assertAllowed("idle timeout", scenario.get().reset("be1", 10, 11, 72));
        assertForbidden(scenario.get().reset("be1", 10, 11, 70));
    }

    @Test
    void udpFlowMovesOnlyIfItWasSilentForTenSecondsAfterItsSlotMoved() {
        assertAllowed(
                "slot moved",
                nat().generation(20, CONFIGURATION).broken(Transport.UDP, Outcome.MOVED, "be1", 10, 19, 31, 31));
        assertForbidden(
                nat().generation(20, CONFIGURATION).broken(Transport.UDP, Outcome.MOVED, "be1", 10, 19, 24, 24));
        assertForbidden(
                sourceNat().generation(20, CONFIGURATION).broken(Transport.UDP, Outcome.MOVED, "be1", 10, 19, 31, 31));
    }

    @Test
    void alteredSlotCannotBreakASourceNatConnection() {
        assertAllowed("altered flow", reset(nat().fault(Kind.TAMPER_FLOW, 30, 40, "n2")));
        assertForbidden(reset(sourceNat().fault(Kind.TAMPER_FLOW, 30, 40, "n2")));
    }

    @Test
    void clientMayTimeOutOnlyIfTheOutageWasAllowedToLast() {
        UnaryOperator<Scenario> timeout =
                scenario -> scenario.broken(Transport.TCP, Outcome.TIMEOUT, "be1", 10, 29.5, 30.5, 90);
        assertAllowed("member fault", timeout.apply(nat().fault(Kind.PAUSE_MEMBER, 30, 70, "be1")));
        assertForbidden(timeout.apply(nat().fault(Kind.PAUSE_NODE, 30, 70, "n2")));
    }

    @Test
    void connectionsThatBreakTogetherAreOneFindingWithTheTightestExample() {
        Finding finding = assertForbidden(reset(nat()).reset("be2", 5, 6, 33));
        assertEquals("2 established connections to web broke without an allowed cause", finding.message());
        assertEquals(31 * SECOND, finding.story().getFirst().at());
    }
}
