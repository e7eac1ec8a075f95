package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.ExplainMemberRequest;
import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.HoldMemberRequest;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.WaitForGenerationRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** A single-node cluster for a manifest with one pool {@code web} and the members {@code be1} and {@code be2}. */
final class StandaloneCluster implements AutoCloseable {
    static final Site SITE = Site.newBuilder()
            .addSegments(io.quorumlb.node.api.SampleRequests.SEGMENT.getSegment())
            .addPools(io.quorumlb.node.api.SampleRequests.POOL.getPool())
            .addMembers(member("be1", "10.20.0.2:8080"))
            .addMembers(member("be2", "10.20.0.3:8080"))
            .addListeners(io.quorumlb.node.api.SampleRequests.LISTENER.getListener())
            .build();

    final StandaloneNode node;

    /** Nothing is configured yet. */
    StandaloneCluster() throws IOException {
        this(TestStates.latest());
    }

    /** Starts from one of the {@link TestStates}. */
    StandaloneCluster(ClusterState initial) throws IOException {
        node = StandaloneNode.leading(initial);
    }

    /** Returns a node that has {@link #SITE}, and whose members take traffic. */
    static StandaloneCluster serving() throws IOException, InterruptedException {
        return serving(TestStates.latest());
    }

    /** Like {@link #serving()}, from one of the {@link TestStates}. */
    static StandaloneCluster serving(ClusterState initial) throws IOException, InterruptedException {
        StandaloneCluster site = new StandaloneCluster(initial);
        var _ = site.apply(SITE);
        site.awaitServing();
        return site;
    }

    static Member member(String name, String address) {
        return io.quorumlb.node.api.SampleRequests.member(name, address).getMember();
    }

    /** Returns {@link #SITE} with a difference. */
    static Site changed(Consumer<Site.Builder> change) {
        Site.Builder site = SITE.toBuilder();
        change.accept(site);
        return site.build();
    }

    ControlServiceGrpc.ControlServiceBlockingStub api() {
        return node.api();
    }

    ApplyResponse apply(Site site) {
        return api().apply(ApplyRequest.newBuilder().setSite(site).build());
    }

    /** Returns the changes as lines: {@code SET MEMBER web/be1 weight 100 -> 50}. */
    static List<String> describe(ApplyResponse response) {
        return response.getChangesList().stream()
                .map(StandaloneCluster::describe)
                .toList();
    }

    private static String describe(ObjectChange change) {
        return "%s %s %s%s"
                .formatted(
                        change.getVerb().name().substring("CHANGE_VERB_".length()),
                        change.getKind().name().substring("OBJECT_KIND_".length()),
                        change.getName(),
                        change.getDetailsCount() == 0 ? "" : " " + String.join(", ", change.getDetailsList()));
    }

    Site exported() {
        return api().export(ExportRequest.getDefaultInstance()).getSite();
    }

    long revision() {
        return api().export(ExportRequest.getDefaultInstance()).getRevision();
    }

    /** New members take traffic once they are seen up. */
    void awaitServing() throws InterruptedException {
        assertTrue(node.watch.await(
                state -> state.cluster()
                        .generation(1)
                        .filter(generation -> generation.eligible().size() == 2)
                        .isPresent(),
                Duration.ofSeconds(60)));
    }

    /** Returns once the switch has what follows from a revision. */
    void awaitVerified(long revision) {
        assertTrue(api().waitForGeneration(WaitForGenerationRequest.newBuilder()
                        .setPool("web")
                        .setRevision(revision)
                        .build())
                .getProven());
    }

    /** Returns why {@code be1} takes the traffic that it takes. */
    ExplainMemberResponse explained() {
        return api().explainMember(ExplainMemberRequest.newBuilder()
                .setPool("web")
                .setMember("be1")
                .build());
    }

    /** Returns the wish to hold {@code be1}. */
    static HoldMemberRequest hold(HeldAs heldAs, long millis) {
        return HoldMemberRequest.newBuilder()
                .setPool("web")
                .setMember("be1")
                .setHeldAs(heldAs)
                .setDurationMillis(millis)
                .setReason("a deploy")
                .build();
    }

    @Override
    public void close() {
        node.close();
    }
}
