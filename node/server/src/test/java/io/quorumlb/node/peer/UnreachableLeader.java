package io.quorumlb.node.peer;

import io.quorumlb.consensus.log.ProposeOutcome;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The relay calls of a node that cannot reach any leader. */
public final class UnreachableLeader {
    private UnreachableLeader() {}

    /** Returns its answers. */
    public static LeaderCalls forOthers() {
        return new LeaderCalls(
                (_, _) -> CompletableFuture.completedFuture(new ProposeOutcome.NotLeader(Optional.empty())),
                (leader, _) ->
                        CompletableFuture.completedFuture(new LeadershipTransferResult(false, "no way to " + leader)));
    }
}
