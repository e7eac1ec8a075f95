package io.quorumlb.node.core.proposal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.node.core.ClusterFixture;
import io.quorumlb.node.core.proposal.state.ProposalKey;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.raft.RaftLogFollower;
import io.quorumlb.node.core.state.Containment;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ProposalsTest {
    /** One key per retry policy. */
    private static final ProposalKey INTERVAL = ProposalTopic.CLOCK.key();

    private static final ProposalKey UNTIL_RESULT = ProposalTopic.VIP_OWNERSHIP.key();
    private static final ProposalKey UNTIL_APPLIED = ProposalTopic.SERVICE.key();

    private static final Command FIRST = new Command.AdvanceClock(1);
    private static final Command SECOND = new Command.AdvanceClock(2);
    private static final Command THIRD = new Command.AdvanceClock(3);

    private static final ProposeOutcome DONE = new ProposeOutcome.Committed(new Outcome.Done(0, 1));
    private static final ProposeOutcome REJECTED =
            new ProposeOutcome.Committed(new Outcome.Rejected(Outcome.Cause.INVALID, "", "invalid"));

    private static final MonotonicTime START = new MonotonicTime(0);

    private StepContext step = new StepContext(
            NodeState.initial(ClusterFixture.settings(ClusterFixture.N1, 1), TestStates.latest(), START), START);

    @BeforeEach
    void becomeLeader() {
        RaftLogFollower.onLeadershipChanged(step, new Leadership.Leading(1));
        catchUp();
    }

    private void catchUp() {
        RaftLogFollower.tick(step);
        RaftLogFollower.onBarrierFinished(step, true);
    }

    /** Starts a later step. */
    private void advance(long millis) {
        step = new StepContext(step.state(), step.now.plus(Duration.ofMillis(millis)));
    }

    /** Returns the commands that the current step has proposed. */
    private List<Command> proposed() {
        return step.finish().effects().stream()
                .filter(NodeEffect.Propose.class::isInstance)
                .map(effect -> ((NodeEffect.Propose) effect).command())
                .toList();
    }

    private void assertBlockedFor(ProposalKey key, long millis) {
        advance(millis - 1);
        Proposals.propose(step, key, SECOND);
        assertEquals(List.of(), proposed());
        advance(1);
        Proposals.propose(step, key, SECOND);
        assertEquals(List.of(SECOND), proposed());
    }

    private List<ProposalKey> releaseApplied(ProposalTopic topic, Command... applied) {
        return Proposals.releaseFinished(step, topic, Command.class, List.of(applied)::contains);
    }

    static Stream<Leadership> otherRoles() {
        return Stream.of(new Leadership.Following(2, ClusterFixture.N2), new Leadership.Searching(2));
    }

    static Stream<ProposeOutcome> failures() {
        return Stream.of(
                new ProposeOutcome.NotLeader(Optional.empty()),
                new ProposeOutcome.TooNew(3, 2),
                new ProposeOutcome.Unknown("timed out"));
    }

    static Stream<ProposeOutcome> outcomes() {
        return Stream.concat(Stream.of(DONE, REJECTED), failures());
    }

    @Test
    void eachKeyHasOneProposalInFlight() {
        ProposalTopic topic = ProposalTopic.GENERATION;
        Proposals.propose(step, topic.key(7), FIRST);
        Proposals.propose(step, topic.key(7), SECOND);
        Proposals.propose(step, topic.key(3), THIRD);
        Proposals.propose(step, ProposalTopic.SLOT_TRACKING.key(7), SECOND);

        assertEquals(List.of(FIRST, THIRD, SECOND), proposed());
        assertEquals(List.of(topic.key(3), topic.key(7)), Proposals.inFlight(step, topic));
    }

    @ParameterizedTest
    @MethodSource("otherRoles")
    void nodeThatLostLeadershipProposesNothing(Leadership role) {
        RaftLogFollower.onLeadershipChanged(step, role);
        Proposals.propose(step, INTERVAL, FIRST);

        assertEquals(List.of(), proposed());
        assertFalse(Proposals.isInFlight(step, INTERVAL));
    }

    @Test
    void pausedLeaderProposesOnlyAfterItHasCaughtUp() {
        RaftLogFollower.detectPause(step, Duration.ofSeconds(2));
        Proposals.propose(step, INTERVAL, FIRST);
        catchUp();
        Proposals.propose(step, INTERVAL, SECOND);

        assertEquals(List.of(SECOND), proposed());
    }

    @Test
    void newTermForgetsProposalsAndIgnoresTheirResults() {
        Proposals.propose(step, UNTIL_APPLIED, FIRST);
        RaftLogFollower.onLeadershipChanged(step, new Leadership.Leading(2));
        Proposals.propose(step, UNTIL_APPLIED, SECOND);

        assertEquals(List.of(FIRST, SECOND), proposed());
        assertEquals(Optional.empty(), Proposals.onFinished(step, FIRST, REJECTED));
        assertBlockedFor(UNTIL_APPLIED, 5000);
    }

    @Test
    void lostResultBlocksUntilTheTimeout() {
        Proposals.propose(step, UNTIL_APPLIED, FIRST);
        assertBlockedFor(UNTIL_APPLIED, 5000);

        Proposals.propose(step, UNTIL_RESULT, FIRST);
        assertBlockedFor(UNTIL_RESULT, 2000);
    }

    @Test
    void successBlocksUntilTheEntryIsApplied() {
        Proposals.propose(step, UNTIL_APPLIED, FIRST);
        assertEquals(Optional.of(UNTIL_APPLIED), Proposals.onFinished(step, FIRST, DONE));
        advance(4999);

        assertEquals(List.of(), releaseApplied(ProposalTopic.SERVICE));
        assertFalse(Proposals.mayPropose(step, UNTIL_APPLIED));
        assertEquals(List.of(UNTIL_APPLIED), releaseApplied(ProposalTopic.SERVICE, FIRST));
        assertTrue(Proposals.mayPropose(step, UNTIL_APPLIED));
    }

    @Test
    void rejectionBlocksForTheTopicsDelay() {
        Proposals.propose(step, UNTIL_APPLIED, FIRST);
        advance(100);
        assertEquals(Optional.of(UNTIL_APPLIED), Proposals.onFinished(step, FIRST, REJECTED));

        assertBlockedFor(UNTIL_APPLIED, 2000);
    }

    @ParameterizedTest
    @MethodSource("failures")
    void uncommittedProposalIsRetriedSoon(ProposeOutcome outcome) {
        Proposals.propose(step, UNTIL_APPLIED, FIRST);
        advance(100);
        assertEquals(Optional.of(UNTIL_APPLIED), Proposals.onFinished(step, FIRST, outcome));

        assertBlockedFor(UNTIL_APPLIED, 200);
    }

    @ParameterizedTest
    @MethodSource("outcomes")
    void anyResultEndsTheWaitForAResult(ProposeOutcome outcome) {
        Proposals.propose(step, UNTIL_RESULT, FIRST);
        advance(100);
        assertEquals(Optional.of(UNTIL_RESULT), Proposals.onFinished(step, FIRST, outcome));

        assertBlockedFor(UNTIL_RESULT, 200);
    }

    @ParameterizedTest
    @MethodSource("outcomes")
    void noResultChangesAnInterval(ProposeOutcome outcome) {
        Proposals.propose(step, INTERVAL, FIRST);
        advance(100);
        assertEquals(Optional.of(INTERVAL), Proposals.onFinished(step, FIRST, outcome));

        assertBlockedFor(INTERVAL, 400);
    }

    @Test
    void lateResultDoesNotAffectTheRetry() {
        Proposals.propose(step, UNTIL_APPLIED, FIRST);
        assertBlockedFor(UNTIL_APPLIED, 5000);

        assertEquals(Optional.empty(), Proposals.onFinished(step, FIRST, new ProposeOutcome.Unknown("timed out")));
        assertBlockedFor(UNTIL_APPLIED, 5000);
    }

    @Test
    void timeoutIsReportedOnceToATaskThatWaitsForItsEntry() {
        Proposals.propose(step, UNTIL_APPLIED, FIRST);
        advance(5000);
        Proposals.propose(step, INTERVAL, SECOND);

        assertEquals(List.of(), Proposals.inFlight(step, ProposalTopic.SERVICE));
        assertEquals(List.of(UNTIL_APPLIED), releaseApplied(ProposalTopic.SERVICE));
        assertEquals(List.of(), releaseApplied(ProposalTopic.SERVICE));
    }

    @Test
    void expiredIntervalsDoNotAccumulate() {
        for (int revision = 1; revision <= 3; revision++) {
            Proposals.propose(step, ProposalTopic.LISTENER_MOVE.key(revision), FIRST);
            advance(1000);
        }

        assertEquals(
                List.of(ProposalTopic.LISTENER_MOVE.key(3)),
                List.copyOf(step.state().proposals().byKey().keySet()));
    }

    @Test
    void releasedKeyIsFreeAtOnce() {
        Proposals.propose(step, INTERVAL, FIRST);
        Proposals.release(step, INTERVAL);
        Proposals.propose(step, INTERVAL, SECOND);

        assertEquals(List.of(FIRST, SECOND), proposed());
    }

    @Test
    void failedTaskLeavesNoProposalInFlight() {
        Containment.task(step, "example", failing -> {
            Proposals.propose(failing, UNTIL_APPLIED, FIRST);
            throw new IllegalStateException("injected");
        });

        assertEquals(List.of(), proposed());
        assertTrue(Proposals.mayPropose(step, UNTIL_APPLIED));
    }
}
