package io.quorumlb.node.core.proposal;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.node.core.proposal.state.Proposal;
import io.quorumlb.node.core.proposal.state.ProposalKey;
import io.quorumlb.node.core.proposal.state.ProposalState;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.StepContext;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Proposes the Raft entries of all tasks. It owns the leadership test, the proposals in flight and their retry timers.
 *
 * <p>It never repeats a command itself. When a key is free again, the task decides from the current state whether it
 * still has something to propose.
 */
public final class Proposals {
    private Proposals() {}

    /** Returns true if this node acts as leader: it was elected, and has caught up since its start or last pause. */
    public static boolean leads(StepContext step) {
        return step.log().leadership() instanceof Leadership.Leading
                && step.log().caughtUp();
    }

    /** Returns true if this node leads and the key has no proposal in flight. Below the floor, only the level may rise. */
    public static boolean mayPropose(StepContext step, ProposalKey key) {
        boolean entitled =
                key.topic() == ProposalTopic.FEATURE_LEVEL ? step.log().leadsCurrentLog() : leads(step);
        return entitled && !isInFlight(step, key);
    }

    /** Returns true if the key has a proposal that is neither released nor due for a retry. */
    public static boolean isInFlight(StepContext step, ProposalKey key) {
        return step.proposals()
                .find(key)
                .filter(proposal -> proposal.isInFlight(step.now))
                .isPresent();
    }

    /** Returns the topic's keys that have a proposal in flight. */
    public static List<ProposalKey> inFlight(StepContext step, ProposalTopic topic) {
        return step.proposals().of(topic).stream()
                .filter(proposal -> proposal.isInFlight(step.now))
                .map(Proposal::key)
                .toList();
    }

    /**
     * Proposes a command if {@link #mayPropose} allows it, and otherwise does nothing. A task that logs its proposal, or
     * whose decision is costly, tests that first.
     */
    public static void propose(StepContext step, ProposalKey key, Command command) {
        if (mayPropose(step, key)) {
            step.setProposals(step.proposals().with(Proposal.of(key, command, step.now), step.now));
            step.emit(new NodeEffect.Propose(command));
        }
    }

    /**
     * Releases the topic's proposals that are applied or due for a retry, and returns their keys.
     *
     * @param isApplied tests whether the applied state contains a command's change
     */
    public static <C extends Command> List<ProposalKey> releaseFinished(
            StepContext step, ProposalTopic topic, Class<C> type, Predicate<C> isApplied) {
        List<ProposalKey> finished = step.proposals().of(topic).stream()
                .filter(proposal -> !proposal.isInFlight(step.now) || isApplied.test(type.cast(proposal.command())))
                .map(Proposal::key)
                .toList();
        finished.forEach(key -> release(step, key));
        return finished;
    }

    /** Frees a key at once, because its proposal is outdated. That entry may still be committed. */
    public static void release(StepContext step, ProposalKey key) {
        step.setProposals(step.proposals().without(key));
    }

    /**
     * Sets the retry timer according to a result.
     *
     * @return the proposal's key; empty if it was released or replaced, in which case the result means nothing
     */
    public static Optional<ProposalKey> onFinished(StepContext step, Command command, ProposeOutcome outcome) {
        Optional<Proposal> finished = step.proposals().byKey().values().stream()
                .filter(proposal -> proposal.command().equals(command))
                .findFirst();
        finished.ifPresent(
                proposal -> step.setProposals(step.proposals().with(proposal.after(outcome, step.now), step.now)));
        return finished.map(Proposal::key);
    }

    /** Forgets all proposals. The next leader, which may be this node in a new term, decides from its own state. */
    public static void onLeadershipChanged(StepContext step) {
        step.setProposals(ProposalState.NONE);
    }
}
