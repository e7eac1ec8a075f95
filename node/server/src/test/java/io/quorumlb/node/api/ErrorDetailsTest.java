package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Any;
import com.google.rpc.BadRequest;
import com.google.rpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.CreatePoolRequest;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.Pool;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Defaults and error details as a gRPC client receives them. */
@Tag("slow")
class ErrorDetailsTest {
    private static Status rejection(StandaloneNode node, int invalidPools) {
        var request = ApplyRequest.newBuilder();
        for (int i = 0; i < invalidPools; i++) {
            request.getSiteBuilder().addPoolsBuilder().setName("p" + i).setSlots(3);
        }
        return Objects.requireNonNull(StatusProto.fromThrowable(
                assertThrows(StatusRuntimeException.class, () -> node.api().apply(request.build()))));
    }

    @Test
    void reflectionDescribesTheServiceAndEveryDetailType() throws Exception {
        try (StandaloneNode node = StandaloneNode.leading()) {
            List<String> symbols = new ArrayList<>(List.of(ControlServiceGrpc.SERVICE_NAME));
            for (Any detail : rejection(node, 1).getDetailsList()) {
                symbols.add(detail.getTypeUrl().substring(detail.getTypeUrl().indexOf('/') + 1));
            }
            assertEquals(3, symbols.size());
            var call = ServerReflectionGrpc.newBlockingV2Stub(node.api().getChannel())
                    .serverReflectionInfo();
            for (String symbol : symbols) {
                assertTrue(call.write(ServerReflectionRequest.newBuilder()
                        .setFileContainingSymbol(symbol)
                        .build()));
                assertTrue(Objects.requireNonNull(call.read()).hasFileDescriptorResponse(), symbol);
            }
            call.halfClose();
        }
    }

    @Test
    void longErrorListIsTruncatedToFitTheTrailers() throws Exception {
        try (StandaloneNode node = StandaloneNode.leading()) {
            var violations =
                    rejection(node, 500).getDetails(1).unpack(BadRequest.class).getFieldViolationsList();

            assertEquals("pools[p1].slots", violations.get(1).getField());
            assertTrue(violations.getLast().getDescription().startsWith("there are more errors"));
        }
    }

    @Test
    void createPoolNeedsOnlyAName() throws Exception {
        try (StandaloneNode node = StandaloneNode.leading()) {
            var _ = node.api()
                    .createPool(CreatePoolRequest.newBuilder()
                            .setPool(Pool.newBuilder().setName("web"))
                            .build());

            Pool pool =
                    node.api().listPools(ListPoolsRequest.getDefaultInstance()).getPools(0);
            assertEquals(1024, pool.getSlots());
            assertEquals("/", pool.getMonitor().getPath());
            assertEquals(1000, pool.getMonitor().getIntervalMillis());
        }
    }
}
