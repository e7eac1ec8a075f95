package io.quorumlb.node.api;

import static io.quorumlb.node.api.CallAssertions.refused;
import static io.quorumlb.node.api.StandaloneCluster.SITE;
import static io.quorumlb.node.api.StandaloneCluster.changed;
import static io.quorumlb.node.api.StandaloneCluster.describe;
import static io.quorumlb.node.api.StandaloneCluster.member;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status.Code;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.Site;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The objects that Apply changes, deletes, keeps and rejects. */
@Tag("slow")
class ApplyTest {
    private final StandaloneCluster site = new StandaloneCluster();

    ApplyTest() throws IOException {
        // Only the field initializers throw.
    }

    @AfterEach
    void close() {
        site.close();
    }

    @Test
    void selectorLimitsExportAndPrune() {
        site.apply(SITE);
        Member own = member("be3", "10.20.0.4:8080").toBuilder()
                .putLabels("team", "a")
                .build();
        site.apply(Site.newBuilder().addMembers(own).build());
        var part = site.api()
                .export(ExportRequest.newBuilder().setLabelSelector("team=a").build());
        assertEquals(1, part.getSite().getMembersCount());
        assertEquals(0, part.getSite().getPoolsCount());
        var owned = ApplyRequest.newBuilder().setPrune(true).setLabelSelector("team=a");
        assertEquals(List.of("DELETE MEMBER web/be3"), describe(site.api().apply(owned.build())));
        var others = owned.setSite(Site.newBuilder().addMembers(member("be1", "10.20.0.2:8080")));
        refused(
                Code.INVALID_ARGUMENT,
                "objects that do not match its label_selector 'team=a'",
                () -> site.api().apply(others.build()));
    }

    @Test
    void briefResponseListsTheSameObjectsWithoutFields() {
        var request = ApplyRequest.newBuilder().setSite(SITE);
        ApplyResponse full = site.api().apply(request.clone().setDryRun(true).build());
        ApplyResponse brief = site.api().apply(request.setBrief(true).build());
        assertEquals(1, brief.getRevision());
        assertEquals(
                full.getChangesList().stream()
                        .map(change -> change.toBuilder().clearFields().build())
                        .toList(),
                brief.getChangesList());
    }

    @Test
    void manifestAppliesAsOneRevisionAndCanBeExported() {
        ApplyResponse response = site.apply(SITE);
        assertEquals(1, response.getRevision());
        assertEquals(
                List.of(
                        "CREATE SEGMENT p2",
                        "CREATE POOL web",
                        "CREATE MEMBER web/be1",
                        "CREATE MEMBER web/be2",
                        "CREATE LISTENER www"),
                describe(response));
        Site back = site.exported();
        assertEquals(0, back.getPools(0).getId());
        assertEquals(2, back.getMembersCount());
        ApplyResponse again = site.apply(back);
        assertEquals(List.of(), describe(again));
        assertEquals(1, again.getRevision());
    }

    @Test
    void changesAreListed() {
        var _ = site.apply(SITE);
        ApplyResponse response = site.apply(changed(wanted -> {
            wanted.getMembersBuilder(0).setWeight(50);
            wanted.getListenersBuilder(0).setPort(81);
            wanted.getPoolsBuilder(0).setMinEligible(2);
        }));
        assertEquals(
                List.of(
                        "SET POOL web min_eligible (none) -> 2",
                        "SET MEMBER web/be1 weight 100 -> 50",
                        "SET LISTENER www port 80 -> 81"),
                describe(response));
        assertEquals(81, site.exported().getListeners(0).getPort());
    }

    @Test
    void onlyPruneDeletes() {
        var _ = site.apply(SITE);
        Site less = changed(wanted -> wanted.removeMembers(1).clearListeners());
        assertEquals(List.of(), describe(site.apply(less)));
        ApplyResponse pruned = site.api()
                .apply(ApplyRequest.newBuilder().setSite(less).setPrune(true).build());
        assertEquals(List.of("DELETE LISTENER www", "DELETE MEMBER web/be2"), describe(pruned));
        ApplyResponse all =
                site.api().apply(ApplyRequest.newBuilder().setPrune(true).build());
        assertEquals(List.of("DELETE MEMBER web/be1", "DELETE POOL web", "DELETE SEGMENT p2"), describe(all));
        assertEquals(Site.getDefaultInstance(), site.exported());
    }

    /** Whatever a message has is compared, nested or not, and what has its default stands for nothing. */
    @Test
    void everyFieldThatDiffersIsNamed() {
        var _ = site.apply(SITE);
        ObjectChange created = site.apply(changed(wanted -> wanted.addMembers(
                        member("be3", "10.20.0.4:8080").toBuilder().putLabels("rack", "a"))))
                .getChanges(0);
        assertEquals(
                List.of("segment=p2", "address=10.20.0.4:8080", "weight=100", "admin=enabled", "labels=rack=a"),
                created.getFieldsList().stream()
                        .map(field -> field.getField() + "=" + field.getAfter())
                        .toList());
        ObjectChange set = site.apply(changed(
                        wanted -> wanted.getPoolsBuilder(0).getMonitorBuilder().setRise(9)))
                .getChanges(0);
        assertEquals(1, set.getFieldsCount(), set::toString);
        assertEquals("monitor.rise", set.getFields(0).getField());
        assertEquals("9", set.getFields(0).getAfter());
    }

    @Test
    void invalidManifestIsReportedAndChangesNothing() {
        var _ = site.apply(SITE);
        refused(
                Code.INVALID_ARGUMENT,
                "members[web/be1]: weight 1001",
                () -> site.apply(changed(wanted -> wanted.getMembersBuilder(0).setWeight(1001))));
        refused(
                Code.INVALID_ARGUMENT,
                "members[web/be3]: member 10.30.0.2 is outside p2 (10.20.0.0/24), and no segment has an IPv4 router",
                () -> site.apply(changed(wanted -> wanted.addMembers(
                        member("be3", "10.30.0.2:8080").toBuilder().clearSegment()))));
        refused(
                Code.INVALID_ARGUMENT,
                "listeners[www]: VIP 10.10.0.1 is in use by the next hop",
                () -> site.apply(changed(wanted -> wanted.getListenersBuilder(0).setVip("10.10.0.1"))));
        refused(
                Code.INVALID_ARGUMENT,
                "site.pools: 'web'",
                () -> site.apply(changed(wanted -> wanted.addPools(wanted.getPools(0)))));
        refused(
                Code.INVALID_ARGUMENT,
                "pools[web]: a manifest cannot change slots from 256 to 512",
                () -> site.apply(changed(wanted -> wanted.getPoolsBuilder(0).setSlots(512))));
        refused(
                Code.INVALID_ARGUMENT,
                "members[web/be3]: address 10.30.0.2 is outside segment 'p2'",
                () -> site.apply(changed(wanted -> wanted.addMembers(member("be3", "10.30.0.2:8080")))));
        refused(
                Code.NOT_FOUND,
                "listeners[www]: pool 'nil' does not exist",
                () -> site.apply(changed(wanted -> wanted.getListenersBuilder(0).setPool("nil"))));
        assertEquals(1, site.revision());
    }

    @Test
    void omittedFieldsKeepTheirValues() {
        var _ = site.apply(SITE);
        var _ = site.api()
                .drainMember(DrainMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .build());
        assertEquals(
                List.of(),
                describe(site.apply(changed(wanted -> wanted.getPoolsBuilder(0).clearAlgorithm()))));
        assertEquals(
                HashAlgorithm.HASH_ALGORITHM_V1,
                site.api()
                        .listPools(ListPoolsRequest.getDefaultInstance())
                        .getPools(0)
                        .getAlgorithm());
        assertEquals(
                AdminState.DRAINED,
                site.node
                        .watch
                        .current()
                        .cluster()
                        .model()
                        .member(1, "be1")
                        .orElseThrow()
                        .admin());
    }

    @Test
    void manifestTooLargeForTheRaftLogIsRejected() {
        String pool = "p".repeat(63);
        String name = "m".repeat(58);
        Site large = changed(wanted -> {
            wanted.getPoolsBuilder(0).setName(pool).setSlots(65_536);
            wanted.getListenersBuilder(0).setPool(pool);
            wanted.clearMembers();
            for (int i = 0; i < 19_000; i++) {
                wanted.addMembers(member(name + i, "10.20.0.%d:%d".formatted(1 + i % 250, 1 + i / 250)).toBuilder()
                        .setPool(pool)
                        .setWeight(1)
                        .setStaticMac("02:00:00:00:00:%02x".formatted(i % 250)));
            }
        });
        assertTrue(large.getSerializedSize() < 4 << 20);
        refused(Code.FAILED_PRECONDITION, "the limit is 3145728", () -> site.apply(large));
        assertEquals(0, site.revision());
    }
}
