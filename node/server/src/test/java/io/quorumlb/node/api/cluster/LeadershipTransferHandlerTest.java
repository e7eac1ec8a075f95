package io.quorumlb.node.api.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.model.NodeId;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeadershipTransferHandlerTest {
    @ParameterizedTest
    @CsvSource({"n1, FAILED_PRECONDITION", "n2, OK", "'', UNKNOWN"})
    void failedTransferIsRejectedOnlyIfTheOldLeaderRemains(String leader, Status.Code expected) {
        Optional<NodeId> now = leader.isEmpty() ? Optional.empty() : Optional.of(new NodeId(leader));
        Status.Code code = Status.Code.OK;
        try {
            LeadershipTransferHandler.requireNewLeader(new NodeId("n1"), now, "no other node took over");
        } catch (StatusRuntimeException e) {
            code = e.getStatus().getCode();
        }
        assertEquals(expected, code);
    }
}
