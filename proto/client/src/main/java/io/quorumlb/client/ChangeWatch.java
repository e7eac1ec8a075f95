package io.quorumlb.client;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorumlb.proto.v1.CommittedChange;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.ListChangesRequest;
import io.quorumlb.proto.v1.ListChangesResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Reads committed changes in Raft log order, each exactly once, across failovers and outages. One thread at a time may
 * poll. A watch holds no resources; closing its client ends a blocked poll.
 */
public final class ChangeWatch {
    /** The longest wait that a node accepts. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(20);

    private static final Duration CROSS_CHECK_TIMEOUT = Duration.ofSeconds(2);

    private final ControlServiceBlockingStub control;
    private final Failover failover;
    private volatile long index;
    private int idlePolls;

    ChangeWatch(ControlServiceBlockingStub control, Failover failover, long afterIndex) {
        this.control = control;
        this.failover = failover;
        this.index = afterIndex;
    }

    /**
     * Returns the Raft log index up to which all changes have been returned. {@link QuorumlbClient#watch(long)} resumes
     * from it.
     */
    public long index() {
        return index;
    }

    /**
     * Returns the next changes, one per Raft log entry; empty if there was none within the wait.
     *
     * @param wait the time to wait for the first change; longer than 20 s counts as 20 s
     * @throws UnavailableException if no node responds; the next poll continues at the same index
     * @throws WatchExpiredException if the next change is no longer retained
     * @throws RejectedException if a node rejects the caller
     */
    public List<CommittedChange> poll(Duration wait) {
        int waitMillis = (int) Math.max(0, WaitLimit.min(wait, WAIT_MAX).toMillis());
        ListChangesResponse page = next(waitMillis);
        if (page.getChangesCount() == 0) {
            page = crossCheck().orElse(page);
        }
        index = Math.max(index, page.getIndex());
        return page.getChangesList();
    }

    private ListChangesResponse next(int waitMillis) {
        try {
            return control.listChanges(request().setWaitMillis(waitMillis).build());
        } catch (RejectedException e) {
            if (e.code() != Status.Code.OUT_OF_RANGE) {
                throw e;
            }
            // A node that has restarted retains fewer changes than the others.
            List<NodeClient> nodes = failover.nodes();
            for (NodeClient node : nodes.subList(1, nodes.size())) {
                Optional<ListChangesResponse> page = queryOnce(node);
                if (page.isPresent()) {
                    failover.prefer(node);
                    return page.get();
                }
            }
            throw new WatchExpiredException(e);
        }
    }

    /** Queries one of the other nodes in turn, because a partitioned node keeps reporting that nothing has changed. */
    private Optional<ListChangesResponse> crossCheck() {
        List<NodeClient> nodes = failover.nodes();
        if (nodes.size() == 1) {
            nodes.getFirst().nextAddress();
            return Optional.empty();
        }
        idlePolls = (idlePolls + 1) % (nodes.size() - 1);
        NodeClient other = nodes.get(1 + idlePolls);
        Optional<ListChangesResponse> page = queryOnce(other).filter(response -> response.getChangesCount() > 0);
        page.ifPresent(_ -> failover.prefer(other));
        return page;
    }

    private Optional<ListChangesResponse> queryOnce(NodeClient node) {
        var method = ControlServiceGrpc.getListChangesMethod();
        return failover.tryOnce(node, Request.of(method, request().build()), CROSS_CHECK_TIMEOUT)
                .map(ByteString::newInput)
                .map(method::parseResponse);
    }

    private ListChangesRequest.Builder request() {
        return ListChangesRequest.newBuilder().setAfterIndex(index);
    }
}
