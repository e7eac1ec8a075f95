package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.IdFilter;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.SlotMappingChange;
import io.quorumlb.node.core.leader.state.LeaderTaskState.ListenerMove;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalKey;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.state.StepContext;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;

/** Step 2 of a listener's change, on the leader: moves its new connections once the nodes track the listener. */
public final class ListenerMoves {

    private static final IdFilter<SlotMappingChange> HELD =
            new IdFilter<>(change -> change.held().isPresent());

    private ListenerMoves() {}

    public static void tick(StepContext step) {
        if (step.leaderTasks().listenerMove().isEmpty()
                && !HELD.anyIn(step.log().cluster().handovers().listeners())) {
            return;
        }
        ClusterState cluster = step.log().cluster();
        List<SlotMappingChange> held = HELD.values(cluster.handovers().listeners());
        Optional<ListenerMove> move =
                Proposals.leads(step) && !held.isEmpty() ? Optional.of(advance(step, held)) : Optional.empty();
        step.setListenerMove(move);
    }

    /** Listeners that change during a wait get the next one, so that they neither prolong it nor skip their own. */
    private static ListenerMove advance(StepContext step, List<SlotMappingChange> held) {
        LongSummaryStatistics revisions =
                held.stream().mapToLong(ListenerMoves::revision).summaryStatistics();
        ListenerMove move = step.leaderTasks()
                .listenerMove()
                .filter(begun -> begun.revision() >= revisions.getMin())
                .orElseGet(() -> new ListenerMove(revisions.getMax(), step.now));
        List<Pool> pools = held.stream()
                .filter(change -> revision(change) <= move.revision())
                .flatMap(change -> change.pools().stream())
                .distinct()
                .flatMap(pool -> step.log().cluster().model().pools().find(pool).stream())
                .toList();
        ProposalKey key = ProposalTopic.LISTENER_MOVE.key(move.revision());
        if (Proposals.mayPropose(step, key) && ChangePreparation.isConfirmed(step, pools, move.since())) {
            Proposals.propose(step, key, new Command.MoveListeners(move.revision()));
        }
        return move;
    }

    private static long revision(SlotMappingChange change) {
        return change.held().orElseThrow().revision();
    }
}
