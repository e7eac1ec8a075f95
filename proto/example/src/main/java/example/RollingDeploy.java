package example;

import io.quorumlb.client.QuorumlbClient;
import io.quorumlb.client.manifest.ManifestReader;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.EnableMemberRequest;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.WaitForGenerationRequest;
import java.io.IOException;
import java.nio.file.Path;

/** Applies a manifest and then drains each of its members in turn. Arguments: the endpoints and the manifest file. */
public final class RollingDeploy {
    public static void main(String[] arguments) throws IOException {
        Site manifest = ManifestReader.read(Path.of(arguments[1]));
        try (QuorumlbClient client = QuorumlbClient.builder().endpoints(arguments[0]).build()) {
            client.control().apply(ApplyRequest.newBuilder().setSite(manifest).build());
            for (Member member : manifest.getMembersList()) {
                String pool = member.getPool();
                var drain = DrainMemberRequest.newBuilder().setPool(pool).setMember(member.getName());
                awaitInstalled(client, pool, client.control().drainMember(drain.build()).getRevision());

                System.out.println(member.getName() + " is drained: deploy it now");

                var enable = EnableMemberRequest.newBuilder().setPool(pool).setMember(member.getName());
                awaitInstalled(client, pool, client.control().enableMember(enable.build()).getRevision());
            }
        }
    }

    private static void awaitInstalled(QuorumlbClient client, String pool, long revision) {
        var wait = WaitForGenerationRequest.newBuilder().setPool(pool).setRevision(revision);
        var response = client.control().waitForGeneration(wait.setTimeoutMillis(60_000).build());
        if (!response.getProven()) {
            throw new IllegalStateException("not installed on " + response.getMissingList());
        }
    }
}
