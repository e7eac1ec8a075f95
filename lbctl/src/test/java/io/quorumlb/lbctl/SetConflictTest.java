package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.ListPoolsResponse;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.UpdatePoolRequest;
import io.quorumlb.proto.v1.UpdatePoolResponse;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests a {@code set} command whose read is outdated by another write. */
final class SetConflictTest {
    private static final Status CONFLICT = Status.newBuilder()
            .setCode(Code.ABORTED_VALUE)
            .setMessage("the configuration has changed")
            .addDetails(Any.pack(ErrorInfo.newBuilder().setReason("CHANGED").build()))
            .build();

    @Test
    void appliesItsOptionsToTheNewerObject() {
        try (var node = new FakeNode()) {
            node.answers("ListPools", pools(4, Map.of()))
                    .answers("ListPools", pools(5, Map.of("owner", "ops")))
                    .fails("UpdatePool", CONFLICT)
                    .answers(
                            "UpdatePool",
                            UpdatePoolResponse.newBuilder().setRevision(6).build());

            CommandResult.at(node, "pool set web --label team=shop").endsWith(ExitCode.SUCCESS);

            UpdatePoolRequest retry = node.requests().stream()
                    .filter(UpdatePoolRequest.class::isInstance)
                    .map(UpdatePoolRequest.class::cast)
                    .toList()
                    .getLast();
            assertEquals(5, retry.getOptions().getExpectedRevision());
            assertEquals(Map.of("owner", "ops", "team", "shop"), retry.getPool().getLabelsMap());
        }
    }

    private static ListPoolsResponse pools(long revision, Map<String, String> labels) {
        return ListPoolsResponse.newBuilder()
                .setRevision(revision)
                .addPools(Pool.newBuilder().setName("web").putAllLabels(labels))
                .build();
    }
}
