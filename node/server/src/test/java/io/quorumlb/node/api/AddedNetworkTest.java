package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Adding an address family to a segment must not make the nodes withdraw their VIPs. */
@Tag("slow")
class AddedNetworkTest {
    @Test
    void networkWithoutALocalAddressIsRejected() throws IOException, InterruptedException {
        try (StandaloneCluster site = StandaloneCluster.serving()) {
            var rejected = assertThrows(
                    StatusRuntimeException.class,
                    () -> site.apply(StandaloneCluster.changed(
                            wanted -> wanted.getSegmentsBuilder(0).setPrefix6("fd00:77::/64"))));
            assertEquals(Status.Code.INVALID_ARGUMENT, rejected.getStatus().getCode());
            String message = String.valueOf(rejected.getMessage());
            assertTrue(message.contains("node 'n1' has no address in fd00:77::/64"), message);
        }
    }
}
