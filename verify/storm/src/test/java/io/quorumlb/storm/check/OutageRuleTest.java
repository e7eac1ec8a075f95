package io.quorumlb.storm.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.GenerationCause;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.Connection.Outcome;
import io.quorumlb.storm.history.Disruption.Kind;
import io.quorumlb.storm.history.History;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class OutageRuleTest {
    private final Scenario scenario = new Scenario();

    private static void assertAllowed(String cause, Scenario scenario) {
        Edits.assertAllowed(Rule.OUTAGES, cause, scenario.history());
    }

    private static Finding assertForbidden(Scenario scenario) {
        return Edits.assertViolates(Rule.OUTAGES, "outage without an allowed cause", scenario.history());
    }

    /** Asserts that new connections may fail from 30 s until one time, but not until another. */
    private static void assertBound(String cause, double allowed, double forbidden, Supplier<Scenario> scenario) {
        assertAllowed(cause, scenario.get().failing(30, allowed, Outcome.TIMEOUT));
        assertForbidden(scenario.get().failing(30, forbidden, Outcome.TIMEOUT));
    }

    @Test
    void deadMemberLeavesWithinItsDetectionTime() {
        assertBound("member fault", 34, 34.6, () -> new Scenario().fault(Kind.KILL_MEMBER, 30, 60, "be1"));
    }

    @Test
    void restartedSwitchFillsItsTableOnceItReachesTheOnlyOtherForwarder() {
        Supplier<Scenario> cut = () -> new Scenario()
                .fault(Kind.CUT_GOSSIP, 10, 30, "n1", "n2")
                .fault(Kind.PARTITION_LOG, 10, 30, "n2")
                .fault(Kind.RESTART_OVS, 12, 13, "n1");
        assertBound("node fault", 33.8, 34.6, () -> cut.get().withWitness("n3"));
        assertForbidden(cut.get().failing(30, 33.8, Outcome.TIMEOUT));
    }

    @Test
    void stoppedNodeCausesNoOutageUnlessAnotherDisruptionPreventsItsHandover() {
        for (Kind stop : List.of(Kind.REBOOT_NODE, Kind.REPLACE_NODE)) {
            Supplier<Scenario> stopped = () -> new Scenario().fault(stop, 30, 50, "n2");

            assertForbidden(stopped.get().failing(30, 31, Outcome.TIMEOUT));
            assertForbidden(stopped.get().fault(Kind.MAINTENANCE, 10, 60, "n3").failing(30, 31, Outcome.TIMEOUT));
            assertAllowed(
                    "node fault",
                    stopped.get().fault(Kind.PARTITION_LOG, 20, 31, "n3").failing(30, 31, Outcome.TIMEOUT));
        }
    }

    @Test
    void serverOnANodeFailsWithItsHost() {
        for (Kind kind : List.of(Kind.REBOOT_NODE, Kind.PAUSE_NODE, Kind.UNPLUG_NODE)) {
            Supplier<Scenario> failed =
                    () -> new Scenario(120, pool -> pool.setForwarding(Forwarding.FORWARDING_DIRECT))
                            .ownedBy("n1")
                            .fault(kind, 30, 60, "n2");

            assertBound("member fault", 34, 36.5, () -> failed.get().withServerOn("n2"));
            assertForbidden(failed.get().withServerOn("n3").failing(30, 34, Outcome.TIMEOUT));
        }
    }

    @ParameterizedTest
    @EnumSource(
            names = {"KILL_CONTROLLER", "RESTART_OVS", "WIPE_FLOWS", "MAINTENANCE", "REPLACE_NODE", "PARTITION_CONTROL"
            })
    void serverOnANodeNeedsNeitherItsControllerNorItsSwitch(Kind kind) {
        assertForbidden(new Scenario(120, pool -> pool.setForwarding(Forwarding.FORWARDING_DIRECT))
                .ownedBy("n1")
                .withServerOn("n2")
                .fault(kind, 30, 60, "n2")
                .failing(30, 32, Outcome.TIMEOUT));
    }

    @Test
    void serverOnARemovedNodeMayStallUntilThatIsAddedAgain() {
        Supplier<Scenario> removed = () -> new Scenario()
                .withServerOn("n2")
                .fault(Kind.REMOVE_NODE, 30, 32, "n2")
                .fault(Kind.ADD_NODE, 40, 42, "n2");

        assertAllowed("member fault", removed.get().stalled("n2", 35, 42));
        assertForbidden(removed.get().stalled("n2", 50, 57));
        assertForbidden(removed.get().stalled("be1", 35, 42));
    }

    @Test
    void rejectedRemovalIsNoFaultOfTheServer() {
        assertForbidden(new Scenario()
                .withServerOn("n2")
                .fault(Kind.REMOVE_NODE, 30, 45, "n2")
                .stalled("n2", 35, 42));
    }

    @Test
    void fragmentsStallOnlyUntilTheOtherNodesTakeOver() {
        Supplier<Scenario> killed = () -> new Scenario().fault(Kind.KILL_CONTROLLER, 30, 60, "n2");

        assertAllowed(
                "fragments without a controller", killed.get().stalledFlow(Connection.Pattern.FRAGMENTED, 31, 39));
        assertForbidden(killed.get().stalledFlow(Connection.Pattern.FRAGMENTED, 31, 44));
    }

    @Test
    void onlyFragmentsStallWithoutAController() {
        Supplier<Scenario> killed = () -> new Scenario().fault(Kind.KILL_CONTROLLER, 30, 40, "n2");
        assertAllowed(
                "fragments without a controller", killed.get().stalledFlow(Connection.Pattern.FRAGMENTED, 31, 41));
        assertForbidden(killed.get().stalledFlow(Connection.Pattern.FRAGMENTED, 31, 45));
        assertForbidden(killed.get().stalled("be1", 31, 41));
    }

    @Test
    void sourceNatFlowThatHasLostItsMemberWaitsForItsController() {
        Function<Forwarding, Scenario> killed = mode -> new Scenario(120, pool -> pool.setForwarding(mode))
                .fault(Kind.KILL_CONTROLLER, 30, 40, "n2")
                .drain(20, "be1");
        Supplier<Scenario> released =
                () -> killed.apply(Forwarding.FORWARDING_SOURCE_NAT).delete(28, "be1");
        Connection.Pattern idle = Connection.Pattern.IDLE;
        assertAllowed("released flow without a controller", released.get().stalledFlow(idle, 31, 41));
        assertForbidden(released.get().stalledFlow(idle, 31, 45));
        assertForbidden(killed.apply(Forwarding.FORWARDING_SOURCE_NAT).stalledFlow(idle, 31, 41));
        assertForbidden(
                killed.apply(Forwarding.FORWARDING_NAT).delete(28, "be1").stalledFlow(idle, 31, 41));
    }

    @Test
    void newFlowFromThePortOfAReleasedOneWaitsForTheController() {
        Function<String, Scenario> earlierOn =
                member -> new Scenario(120, pool -> pool.setForwarding(Forwarding.FORWARDING_SOURCE_NAT))
                        .fault(Kind.KILL_CONTROLLER, 30, 40, "n2")
                        .drain(20, "be1")
                        .delete(28, "be1")
                        .exchange(5000, member, 15, 15.1);
        assertAllowed(
                "released flow without a controller", earlierOn.apply("be1").exchange(5000, "be2", 35, 40));
        assertForbidden(earlierOn.apply("be1").exchange(5001, "be2", 35, 40));
        assertForbidden(earlierOn.apply("be2").exchange(5000, "be2", 35, 40));
    }

    @Test
    void failoverWaitsForTheControllerOfTheOnlyNodeThatCanTakeOver() {
        Supplier<Scenario> cut =
                () -> new Scenario().fault(Kind.MAINTENANCE, 20, 60, "n1").fault(Kind.PARTITION_CLIENT, 30, 60, "n3");
        assertForbidden(cut.get().failing(30, 42, Outcome.TIMEOUT));
        assertBound("node fault", 42, 50, () -> cut.get().fault(Kind.KILL_CONTROLLER, 29, 38, "n2"));
    }

    @Test
    void storyShowsTheBoundThatWasExceeded() {
        Finding finding =
                assertForbidden(scenario.fault(Kind.KILL_MEMBER, 30, 60, "be1").failing(30, 36, Outcome.REFUSED));
        assertEquals(
                List.of(
                        new Step(30_000_000, "kill-member be1 begins"),
                        new Step(34_200_000, "the time allowed for 'member fault' ends"),
                        new Step(
                                34_400_000,
                                "short TCP connection to web sends a request and ends as REFUSED after 0.001 s"),
                        new Step(
                                36_000_000,
                                "short TCP connection to web sends a request and ends as REFUSED after 0.001 s")),
                finding.story());
    }

    @Test
    void nodesFollowAMacAddressWithinTwoSecondsButARouterNeedNot() {
        assertBound("member fault", 33, 33.4, () -> new Scenario().fault(Kind.CHANGE_MAC, 30, 60, "be1"));
        assertForbidden(new Scenario().fault(Kind.CHANGE_MAC, 30, 60, "be1").stalled("be1", 31, 50));
        assertAllowed(
                "member fault",
                new Scenario().fault(Kind.CHANGE_MAC, 30, 60, "be2").stalled("be2", 31, 50));
    }

    @Test
    void operationDelaysAFailoverOnlyByAnElectionThatTheNodesReport() {
        History history = scenario.fault(Kind.ADD_NODE, 20, 50, "n3")
                .fault(Kind.KILL_MEMBER, 30, 60, "be1")
                .failing(30, 38, Outcome.REFUSED)
                .history();
        Edits.assertViolates(Rule.OUTAGES, "", history);
        Edits.assertAllowed(Rule.OUTAGES, "member fault", Edits.elected(history, 32, "n2"));
    }

    @Test
    void detectionTimeFollowsTheMonitor() {
        assertBound(
                "member fault",
                38,
                39,
                () -> new Scenario(
                                120,
                                pool -> pool.setMonitor(
                                        pool.getMonitor().toBuilder().setIntervalMillis(5_000)))
                        .fault(Kind.KILL_MEMBER, 30, 60, "be1"));
    }

    @Test
    void memberThatTheChecksCannotRemoveFailsForTheWholeFault() {
        assertBound(
                "member fault",
                60,
                64,
                () -> new Scenario().hold(20, "be1", HeldAs.HELD_AS_UP).fault(Kind.KILL_MEMBER, 30, 60, "be1"));
    }

    @Test
    void faultOfADrainedMemberOrOfAnotherHostIsNoCause() {
        assertForbidden(new Scenario()
                .serving(1)
                .drain(5, "be2")
                .fault(Kind.KILL_MEMBER, 30, 60, "be2")
                .failing(30, 31, Outcome.REFUSED));
        assertForbidden(scenario.fault(Kind.KILL_MEMBER, 30, 60, "be4").failing(30, 31, Outcome.REFUSED));
    }

    @Test
    void withoutQuorumADeadMemberStaysUntilTheQuorumIsBack() {
        assertBound(
                "member fault",
                55,
                62,
                () -> new Scenario()
                        .fault(Kind.PAUSE_NODE, 10, 50, "n2")
                        .fault(Kind.PAUSE_NODE, 25, 70, "n3")
                        .fault(Kind.KILL_MEMBER, 30, 65, "be1"));
    }

    @Test
    void partitionedNodeKeepsItsClientsOnlyWithoutABetterNode() {
        Supplier<Scenario> stale = () -> new Scenario()
                .fault(Kind.PARTITION_LOG, 20, 70, "n3")
                .fault(Kind.KILL_MEMBER, 30, 80, "be1")
                .failing(55, 56, Outcome.REFUSED);
        assertForbidden(stale.get().fault(Kind.BGP_LOSS, 50, 60, "n1"));
        assertAllowed("member fault", stale.get().fault(Kind.BGP_LOSS, 50, 60, "n1", "n2"));
    }

    @Test
    void partitionedNodeKeepsADeadMemberButAPausedOneSendsItNothing() {
        assertBound(
                "member fault",
                40,
                41,
                () -> new Scenario().fault(Kind.PARTITION_LOG, 29, 50, "n3").fault(Kind.KILL_MEMBER, 30, 60, "be1"));
        assertForbidden(scenario.fault(Kind.PAUSE_NODE, 20, 50, "n3")
                .fault(Kind.KILL_MEMBER, 30, 60, "be1")
                .failing(40, 41, Outcome.REFUSED));
    }

    @Test
    void partitionedNodeKeepsADeadMemberOnlyForItsOwnClients() {
        Function<String, Scenario> ownedBy =
                owner -> new Scenario(120, pool -> pool.setForwarding(Forwarding.FORWARDING_DIRECT))
                        .ownedBy(owner)
                        .fault(Kind.PARTITION_LOG, 29, 50, "n3")
                        .fault(Kind.KILL_MEMBER, 30, 60, "be1")
                        .failing(30, 40, Outcome.REFUSED);
        assertAllowed("member fault", ownedBy.apply("n3"));
        assertForbidden(ownedBy.apply("n2"));
    }

    @Test
    void onlyALateObservationDelaysAVerdictByAProbe() {
        Function<Kind, Scenario> during = kind -> new Scenario()
                .fault(kind, 20, 50, "n3")
                .fault(Kind.KILL_MEMBER, 30, 60, "be1")
                .failing(30, 35.4, Outcome.REFUSED);
        assertAllowed("member fault", during.apply(Kind.SLOW_NODE_LINK));
        assertForbidden(during.apply(Kind.BGP_LOSS));
    }

    @Test
    void slowLinkOfTheLeaderDelaysAFailoverOnlyByAnElectionThatTheNodesReport() {
        History history = scenario.fault(Kind.SLOW_NODE_LINK, 20, 50, "n1")
                .fault(Kind.KILL_MEMBER, 30, 60, "be1")
                .failing(30, 38, Outcome.REFUSED)
                .history();
        Edits.assertViolates(Rule.OUTAGES, "", history);
        Edits.assertAllowed(Rule.OUTAGES, "member fault", Edits.elected(history, 32, "n2"));
    }

    @Test
    void rateLimitDropsConnectionsOnlyWhileTheClientsReachIt() {
        IntFunction<Scenario> limited = limit -> new Scenario()
                .changeListener(5, listener -> listener.setMaxNewConnectionsPerSecond(limit))
                .failing(30, 31, Outcome.TIMEOUT);
        assertAllowed("connection rate limit", limited.apply(5));
        assertForbidden(limited.apply(50));
    }

    @Test
    void deadNodeFailsOverWithinItsBoundAndALeaderOneElectionLater() {
        assertBound("node fault", 32.6, 33, () -> new Scenario().fault(Kind.UNPLUG_NODE, 30, 60, "n2"));
        assertBound("node fault", 33.6, 34, () -> new Scenario().fault(Kind.UNPLUG_NODE, 30, 60, "n1"));
    }

    @ParameterizedTest
    @EnumSource(names = {"FORWARDING_DIRECT", "FORWARDING_SOURCE_NAT"})
    void ownedVipDependsOnlyOnItsOwner(Forwarding mode) {
        Function<String, Scenario> owned = owner -> new Scenario(120, pool -> pool.setForwarding(mode))
                .ownedBy(owner)
                .fault(Kind.PAUSE_NODE, 30, 60, "n2")
                .failing(30, 31, Outcome.TIMEOUT);
        assertAllowed("node fault", owned.apply("n2"));
        assertForbidden(owned.apply("n3"));
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "KILL_CONTROLLER",
                "PARTITION_CONTROL",
                "PARTITION_LOG",
                "CUT_GOSSIP",
                "BLIND_OBSERVER",
                "FILL_DISK",
                "SLOW_DISK",
                "SLOW_NODE_LINK",
                "CLOCK_STEP",
                "BGP_LOSS",
                "MAINTENANCE",
                "TRANSFER_LEADERSHIP"
            })
    void controlPlaneFaultCausesNoOutage(Kind kind) {
        assertForbidden(scenario.fault(kind, 30, 60, "n1").failing(30.5, 30.5, Outcome.TIMEOUT));
    }

    @Test
    void reusedClientPortDelaysNoSourceNatHandshake() {
        assertForbidden(new Scenario(120, pool -> pool.setForwarding(Forwarding.FORWARDING_SOURCE_NAT))
                .add(handshake(10, 10.1))
                .add(handshake(30, 33.1)));
    }

    private static Connection handshake(double from, double to) {
        long end = Scenario.micros(to);
        return new Connection(
                Scenario.micros(from),
                end,
                "web",
                Connection.Transport.TCP,
                Connection.Pattern.SHORT,
                "192.0.2.1:40000",
                OptionalLong.of(end),
                "be1",
                OptionalLong.of(end),
                end,
                Outcome.OK,
                "",
                List.of());
    }

    @Test
    void serviceIsDownWhileNoNodeHasARoute() {
        assertBound("no node left", 62, 68, () -> new Scenario().fault(Kind.BGP_LOSS, 30, 60, "n1", "n2", "n3"));
    }

    @Test
    void serviceIsDownUntilItsFirstMemberIsBack() {
        assertBound(
                "no healthy member",
                58,
                60,
                () -> new Scenario()
                        .drain(5, "be3")
                        .fault(Kind.KILL_MEMBER, 30, 50, "be1")
                        .fault(Kind.KILL_MEMBER, 30, 90, "be2"));
    }

    @Test
    void emptyPoolStallsTheConnectionsOfFailedMembersButNotOfDrainedOnes() {
        assertAllowed(
                "no healthy member",
                new Scenario()
                        .fault(Kind.BLIND_OBSERVER, 30, 40, "n1", "n2", "n3")
                        .stalled("be1", 33, 45));
        assertForbidden(
                scenario.drain(20, "be1").drain(21, "be2").drain(22, "be3").stalled("be1", 33, 45));
    }

    @Test
    void moveOfAVipMayResetATrackedHandshakeButLosesNoPackets() {
        Supplier<Scenario> moved = () -> new Scenario()
                .ownedBy("n1")
                .generation(29.9, GenerationCause.GENERATION_CAUSE_CONFIGURATION)
                .commit(30, "vip { address: '10.99.0.10' owner: 'n2' }");
        assertAllowed("handshake in flight", moved.get().failing(29.5, 29.5, Outcome.RESET));
        assertForbidden(moved.get().failing(29.5, 29.5, Outcome.TIMEOUT));
        assertForbidden(moved.get().failing(35, 35, Outcome.RESET));
    }

    @Test
    void moveOfAVipResetsNoSourceNatHandshake() {
        assertForbidden(new Scenario(120, pool -> pool.setForwarding(Forwarding.FORWARDING_SOURCE_NAT))
                .ownedBy("n1")
                .commit(30, "vip { address: '10.99.0.10' owner: 'n2' }")
                .failing(30.2, 30.2, Outcome.RESET));
    }

    @Test
    void stallMayLastTwiceAsLongAsItsCauseAndOnlyOnItsMember() {
        assertAllowed(
                "node fault",
                new Scenario().fault(Kind.UNPLUG_NODE, 30, 60, "n2").stalled("be1", 30, 36));
        assertForbidden(new Scenario().fault(Kind.UNPLUG_NODE, 30, 60, "n2").stalled("be1", 30, 43));
        assertAllowed(
                "member fault",
                new Scenario().fault(Kind.PAUSE_MEMBER, 30, 60, "be1").stalled("be1", 31, 60));
        assertForbidden(new Scenario().fault(Kind.PAUSE_MEMBER, 30, 60, "be1").stalled("be2", 31, 35));
    }

    @Test
    void twoLostPacketsAreNoOutageButThreeAre() {
        assertAllowed("isolated packet loss", scenario.stalled("be1", 30, 31.1).stalled("be2", 30.5, 31.6));
        assertForbidden(scenario.stalled("be3", 31, 32.1));
    }
}
