package io.quorumlb.consensus.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.manifest.Manifest;
import io.quorumlb.consensus.manifest.ManifestDiff;
import io.quorumlb.consensus.manifest.ManifestPlan;
import io.quorumlb.consensus.manifest.UndoPlan;
import io.quorumlb.consensus.manifest.UndoPlanner;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.DnsSource;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.wire.FeatureLevels;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An operator's writes to a pool in which hosts 1 and 2 serve and host 3 has left DNS. */
class DiscoveredMemberEditsTest {
    private final DnsPool web = new DnsPool(0);

    @BeforeEach
    void discover() {
        web.list(1, 2, 3);
        web.list(1, 2);
    }

    private void undo(long revision) {
        UndoPlan plan = UndoPlanner.of(web.state, revision);
        web.apply(
                assertInstanceOf(UndoPlan.Possible.class, plan, plan::toString).command());
    }

    @Test
    void changesThatDnsWouldRevertAreRejected() {
        assertTrue(
                web.rejection(new Command.DeleteMember("web", DnsPool.name(1))).contains("would return"));
        assertTrue(web.rejection(new Command.DrainMember("web", DnsPool.name(1), OptionalLong.of(5000)))
                .contains("would return"));
        assertTrue(web.rejection(Command.setMemberWeight("web", DnsPool.name(1), 5))
                .contains("SRV records"));
        assertInstanceOf(UndoPlan.Blocked.class, UndoPlanner.of(web.state, web.state.revision()));
    }

    @Test
    void memberCanBeDeletedOnceRemovedOrWhileDnsFails() {
        web.apply(new Command.DeleteMember("web", DnsPool.name(3)));
        web.fail();
        web.apply(new Command.DeleteMember("web", DnsPool.name(2)));

        assertEquals(List.of(1), web.members());
    }

    @Test
    void exportOmitsDiscoveredMembersAndPruneKeepsThem() {
        Manifest exported = Manifest.of(web.state.model()).withoutDiscovered();
        web.apply(DnsPool.createStatic("web", 9));

        var plan = (ManifestPlan.Changes)
                ManifestDiff.between(exported, web.state.model(), ManifestDiff.Absent.DELETED, LabelSelector.ALL);

        assertEquals(List.of(), exported.members());
        assertEquals(
                List.of(new Command.DeleteMember("web", "be9")), plan.batch().parts());
    }

    @Test
    void membersBecomeStaticWithoutTheNameAndUndoRevertsThat() {
        Manifest before = Manifest.of(web.state.model());
        web.fail();
        web.apply(new Command.UpdatePool("web", PoolFields.DNS.to(Optional.empty())));
        assertEquals(Optional.empty(), web.member(1).discovery());
        assertEquals(AdminState.DRAINED, web.member(3).admin());
        assertEquals("", web.problem());

        undo(web.state.revision());
        assertEquals(before, Manifest.of(web.state.model()));
    }

    @Test
    void deletedPoolTakesItsMembersAlongAndUndoRestoresThem() {
        Manifest before = Manifest.of(web.state.model());
        web.apply(new Command.Batch(List.of(new Command.DeleteListener("http"), new Command.DeletePool("web"))));
        assertEquals(Map.of(), web.state.model().members());

        undo(web.state.revision());
        assertEquals(before, Manifest.of(web.state.model()));
    }

    @Test
    void drainCanBeUndoneAfterTheMemberHasLeftDns() {
        web.apply(Command.setMemberAdmin("web", DnsPool.name(2), AdminState.DRAINED));
        long drain = web.state.revision();
        web.list(1);
        undo(drain);
        web.settle();

        assertEquals(AdminState.ENABLED, web.member(2).admin());
        assertEquals(List.of(1), web.serving());
    }

    @Test
    void dnsNameNeedsFeatureLevelTwoAndExcludesALink() {
        Pool pool = DnsPool.plain("tls").withDns(Optional.of(DnsSource.withDefaults("tls.test", 443)));

        assertEquals(OptionalInt.of(2), FeatureLevels.unmetLevel(new Command.CreatePool(pool), 1));
        assertTrue(web.rejection(new Command.CreatePool(pool.withFollow(Optional.of(new FollowedPool("web", 443)))))
                .contains("both dns and follow"));
    }
}
