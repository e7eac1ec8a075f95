package io.quorumlb.node.dev;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.ListVipsRequest;
import io.quorumlb.proto.v1.VipState;
import io.quorumlb.testing.Await;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the cluster of {@code lbnode dev --witness}. */
@Tag("slow")
class DevWitnessTest {
    @Test
    void exampleConvergesOnTwoForwarders() throws Exception {
        var ports = new DevPorts(new DevPorts(22_200).nextFreeRange().orElseThrow());
        var witnesses = new TreeSet<>(List.of(new NodeId("n3")));
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                        "127.0.0.1", ports.api(3), InsecureChannelCredentials.create())
                .build();
        try (DevCluster cluster = DevCluster.start(ports, witnesses, true)) {
            assertTrue(cluster.await(DevCluster::isReady, Await.HANG));
            ExampleManifest.apply(ports.api(1), witnesses, new StartupWait(System.out, Await.HANG));

            var witness = ControlServiceGrpc.newBlockingStub(channel).withDeadlineAfter(Await.HANG);
            assertTrue(cluster.await(
                    _ -> witness.getClusterStatus(GetClusterStatusRequest.getDefaultInstance())
                            .getConverged(),
                    Await.HANG));
            assertTrue(cluster.await(
                    _ -> witness.listVips(ListVipsRequest.getDefaultInstance()).getVipsList().stream()
                            .anyMatch(vip -> vip.getState() == VipState.VIP_STATE_ANSWERED
                                    && List.of("n1", "n2").contains(vip.getOwner())),
                    Await.HANG));
        } finally {
            channel.shutdownNow();
        }
    }
}
