package io.quorumlb.node.api;

import static io.quorumlb.node.api.StandaloneCluster.SITE;
import static io.quorumlb.node.api.StandaloneCluster.changed;
import static io.quorumlb.node.api.StandaloneCluster.describe;
import static io.quorumlb.node.api.StandaloneCluster.member;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.MemberSlots;
import io.quorumlb.proto.v1.PlannedGeneration;
import io.quorumlb.proto.v1.PoolChange;
import io.quorumlb.proto.v1.Site;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A dry run predicts the effect of a manifest and changes nothing. */
@Tag("slow")
class DryRunTest {
    private final StandaloneCluster site = new StandaloneCluster();

    DryRunTest() throws IOException {
        // Only the field initializers throw.
    }

    @AfterEach
    void close() {
        site.close();
    }

    @Test
    void dryRunReportsItsEffectAndChangesNothing() throws InterruptedException {
        var _ = site.apply(SITE);
        site.awaitServing();
        Site more = changed(wanted -> wanted.addMembers(member("be3", "10.20.0.4:8080")));
        ApplyResponse response = site.api()
                .apply(ApplyRequest.newBuilder().setSite(more).setDryRun(true).build());
        assertEquals(List.of("CREATE MEMBER web/be3"), describe(response));
        assertEquals(1, site.revision());
        PoolChange pool = response.getPools(0);
        assertEquals("web", pool.getPool());
        assertEquals(List.of("www"), pool.getListenersList());
        assertEquals(pool.getGeneration() + 1, pool.getUnguarded().getNumber());
        assertEquals("be3 up once it passes its probes", pool.getUnguarded().getReason());
        assertEquals(
                List.of("be1", "be2", "be3"),
                pool.getMembersList().stream().map(MemberSlots::getMember).toList());
        assertEquals(
                256,
                pool.getMembersList().stream().mapToInt(MemberSlots::getBefore).sum());
        assertEquals(
                256,
                pool.getMembersList().stream().mapToInt(MemberSlots::getAfter).sum());
        assertTrue(pool.getMembers(2).getAfter() > 80
                && pool.getUnguarded().getMoved() >= pool.getMembers(2).getAfter());
        addsUp(pool.getMembersList(), pool.getUnguarded());
        assertEquals(1, site.revision());
    }

    static void addsUp(List<MemberSlots> members, PlannedGeneration planned) {
        for (MemberSlots member : members) {
            assertEquals(member.getAfter(), member.getBefore() + member.getGained() - member.getLost());
        }
        assertEquals(
                planned.getMoved(),
                members.stream().mapToInt(MemberSlots::getGained).sum());
        assertEquals(
                planned.getCollateral(),
                members.stream().mapToInt(MemberSlots::getCollateral).sum());
    }

    @Test
    void deletedPoolLosesItsSlots() throws InterruptedException {
        var _ = site.apply(SITE);
        site.awaitServing();
        PoolChange pool = site.api()
                .apply(ApplyRequest.newBuilder().setDryRun(true).setPrune(true).build())
                .getPools(0);
        assertEquals(
                256,
                pool.getMembersList().stream().mapToInt(MemberSlots::getLost).sum());
        assertTrue(pool.getMembersList().stream().allMatch(member -> member.getAfter() == 0));
    }

    @Test
    void aGuardThatWouldHoldTheChangeIsNamed() throws InterruptedException {
        var _ = site.apply(
                changed(wanted -> wanted.getPoolsBuilder(0).getGuardsBuilder().setMovedMaxPercent(1)));
        site.awaitServing();
        ApplyResponse response = site.api()
                .apply(ApplyRequest.newBuilder()
                        .setSite(changed(wanted -> {
                            wanted.getPoolsBuilder(0).getGuardsBuilder().setMovedMaxPercent(1);
                            wanted.getMembersBuilder(0).setWeight(900);
                        }))
                        .setDryRun(true)
                        .build());
        PoolChange pool = response.getPools(0);
        assertFalse(pool.hasNext());
        assertEquals("disruption-held", pool.getHolds(0).getCode());
        assertTrue(pool.getUnguarded().getMoved() > 50);
    }
}
