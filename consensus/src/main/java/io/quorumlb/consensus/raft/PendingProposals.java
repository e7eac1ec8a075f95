package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.GroupCodec;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the proposals in flight.
 *
 * <p>Ratis reports "not leader" both before and after it has appended an entry, and in the second case the next leader
 * may still commit the entry. Each proposal therefore records whether it reached the log.
 */
final class PendingProposals {
    static final ProposeOutcome TIMED_OUT = new ProposeOutcome.Unknown("no quorum responded in time");

    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final Map<Long, AtomicBoolean> appended = new ConcurrentHashMap<>();

    /** Returns the Ratis client ID of this node's requests to its own server. */
    ClientId client() {
        return client;
    }

    /** Returns a call ID for a request that is not a proposal. */
    long nextCall() {
        return calls.incrementAndGet();
    }

    /** Registers a new proposal and returns its call ID. */
    long begin() {
        long call = nextCall();
        appended.put(call, new AtomicBoolean());
        return call;
    }

    /** Records that the entry is about to be appended to the local log. */
    void appending(RaftClientRequest request) {
        Optional.ofNullable(appended.get(request.getCallId())).ifPresent(flag -> flag.set(true));
    }

    /** Unregisters a proposal and returns the outcome of each of its commands. */
    List<ProposeOutcome> end(long call, int commands, @Nullable RaftClientReply reply, @Nullable Throwable failure) {
        AtomicBoolean flag = appended.remove(call);
        if (reply != null && reply.isSuccess()) {
            return GroupCodec.parseOutcomes(reply.getMessage().getContent().asReadOnlyByteBuffer()).stream()
                    .<ProposeOutcome>map(ProposeOutcome.Committed::new)
                    .toList();
        }
        return Collections.nCopies(commands, failed(flag != null && flag.get(), reply, failure));
    }

    private static ProposeOutcome failed(
            boolean reached, @Nullable RaftClientReply reply, @Nullable Throwable failure) {
        Throwable cause = reply == null ? unwrap(failure) : reply.getException();
        if (cause instanceof TimeoutException) {
            return TIMED_OUT;
        }
        if (reached) {
            return new ProposeOutcome.Unknown("the leader lost leadership before the entry was committed");
        }
        return new ProposeOutcome.NotLeader(suggestedLeader(cause));
    }

    private static Optional<NodeId> suggestedLeader(@Nullable Throwable cause) {
        return cause instanceof NotLeaderException notLeader
                ? Optional.ofNullable(notLeader.getSuggestedLeader())
                        .map(RaftPeer::getId)
                        .map(PeerIds::node)
                : Optional.empty();
    }

    private static @Nullable Throwable unwrap(@Nullable Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
