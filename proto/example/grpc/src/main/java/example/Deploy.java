package example;

import com.google.protobuf.util.JsonFormat;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.EnableMemberRequest;
import io.quorumlb.proto.v1.WaitForGenerationRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Applies a JSON request and drains be1 for a deployment. The variable API names a gRPC endpoint; the argument is the
 * file.
 */
public final class Deploy {
    private Deploy() {}

    public static void main(String[] arguments) throws IOException {
        // With TLS: TlsChannelCredentials.newBuilder().trustManager(ca).keyManager(certificate, key).build()
        ManagedChannel channel = Grpc.newChannelBuilder(System.getenv("API"), InsecureChannelCredentials.create())
                .build();
        try {
            deploy(channel, Path.of(arguments[0]));
        } finally {
            channel.shutdownNow();
        }
    }

    // The page's example begins here.
    static void deploy(Channel channel, Path site) throws IOException {
        var apply = ApplyRequest.newBuilder();
        JsonFormat.parser().merge(Files.readString(site), apply);
        awaitVerification(channel, node(channel).apply(apply.build()).getRevision());

        var drain = DrainMemberRequest.newBuilder().setPool("shop").setMember("be1");
        drain.getOptionsBuilder().setRequestId("deploy-10-drain");
        awaitVerification(channel, node(channel).drainMember(drain.build()).getRevision());

        // be1 takes no traffic: deploy.
        var enable = EnableMemberRequest.newBuilder().setPool("shop").setMember("be1");
        enable.getOptionsBuilder().setRequestId("deploy-10-enable");
        awaitVerification(channel, node(channel).enableMember(enable.build()).getRevision());
    }

    private static void awaitVerification(Channel channel, long revision) {
        var wait = WaitForGenerationRequest.newBuilder().setPool("shop").setRevision(revision);
        var verification = node(channel).waitForGeneration(wait.build());
        if (!verification.getProven()) {
            throw new IllegalStateException("not verified: " + verification.getMissingList());
        }
    }

    private static ControlServiceBlockingStub node(Channel channel) {
        return ControlServiceGrpc.newBlockingStub(channel).withDeadlineAfter(15, TimeUnit.SECONDS);
    }
    // The page's example ends here.
}
