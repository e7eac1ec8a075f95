package io.quorumlb.consensus.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.GuardOverride;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The disruption limit applies to deletions as it does to drains. */
class GuardedDeletionTest {
    /** Pool web with its members up, and a listener. */
    private static PoolFixture served(int members) {
        PoolFixture web = PoolFixture.up(members);
        web.apply(new Command.CreateListener(
                "web", TestObjects.listener(0, "www", IpAddress.parse("192.0.2.10"), Protocol.TCP, 80, 0)));
        return web;
    }

    private static Command.Edit delete(int member) {
        return new Command.DeleteMember("web", "be" + member);
    }

    private static String refused(PoolFixture web, Command command) {
        ApplyResult applied = StateMachine.apply(web.state, command);
        assertSame(web.state, applied.state());
        var refused = assertInstanceOf(Outcome.Rejected.class, applied.outcome());
        assertEquals(Cause.LIMIT, refused.cause(), refused::message);
        return refused.message();
    }

    @Test
    void theLastMemberThatServesStays() {
        PoolFixture web = served(1);
        assertEquals(
                "disruption-held: deleting be1 would move 1024 of 1024 slots of pool 'web' (limit 60 %) and leave no member to receive traffic: bring other members into service first, or run 'lbctl pool override web --guard disruption' to allow this once",
                refused(web, delete(1)));
    }

    @Test
    void overrideAllowsDeletingTheLastMember() {
        PoolFixture web = served(1);
        web.override(Guard.MASS_FAILURE);
        assertTrue(refused(web, delete(1)).contains("be1"), "another guard's override does not help");
        web.override(Guard.DISRUPTION);
        web.apply(delete(1));
        web.commit();
        assertEquals(List.of(), web.eligible());
    }

    @Test
    void onlyOneOfTwoMembersCanBeDeleted() {
        PoolFixture web = served(2);
        web.apply(delete(1));
        assertTrue(refused(web, delete(2)).contains("be1, be2"), "before the first has left the table");
        web.commit();
        assertTrue(refused(web, delete(2)).contains("leave no member"), "and after it has");
    }

    @Test
    void batchIsCheckedAsAWhole() {
        PoolFixture web = served(3);
        String words = refused(web, new Command.Batch(List.of(delete(1), delete(3))));
        assertTrue(words.contains("deleting be1, be3") && words.contains("leave be2 to receive traffic"), words);
    }

    @Test
    void aDrainThatIsHeldDoesNotHelp() {
        PoolFixture web = served(1);
        web.drain(1);
        assertEquals(List.of("disruption-held"), web.held());
        assertTrue(refused(web, delete(1)).contains("leave no member"));
    }

    @Test
    void memberWithoutTrafficIsDeletedAtOnce() {
        PoolFixture web = served(3);
        web.see(PoolFixture.DOWN, 1);
        web.commit();
        web.apply(delete(1));
    }

    @Test
    void wholeServiceIsDeletedAtOnce() {
        PoolFixture web = served(2);
        web.apply(new Command.Batch(
                List.of(new Command.DeleteListener("www"), delete(1), delete(2), new Command.DeletePool("web"))));
        assertTrue(web.state.model().pools().isEmpty());
    }

    @Test
    void unusedPoolIsNotGuarded() {
        PoolFixture web = served(1);
        web.apply(new Command.DeleteListener("www"));
        web.apply(delete(1));
    }

    private static Command www(String pool) {
        return new Command.SetListener(
                pool, TestObjects.listener(0, "www", IpAddress.parse("192.0.2.10"), Protocol.TCP, 80, 0));
    }

    @Test
    void aListenerLeavesItsPoolOnlyForOneThatServes() {
        PoolFixture web = served(2);
        web.apply(new Command.CreatePool(TestObjects.pool(
                0, "green", HashAlgoVersion.V2, 1024, web.pool().monitor())));
        assertEquals(
                "disruption-held: pool 'green' has no eligible members, and the 2 eligible members of the current pool would stop serving listener 'www': wait until 'green' has eligible members, or run 'lbctl pool override green --guard disruption' to allow this once",
                refused(web, www("green")));
        SortedSet<Guard> guards = new TreeSet<>(List.of(Guard.DISRUPTION));
        web.apply(new Command.OverrideGuards("green", new GuardOverride(guards, 0)));
        web.apply(www("green"));
        web.apply(www("web"));
    }

    @Test
    void deletionIsNotGuardedAtFeatureLevelZero() {
        PoolFixture web = PoolFixture.up(1, TestStates.before(Feature.DELETION_GUARD));
        web.apply(new Command.CreateListener(
                "web", TestObjects.listener(0, "www", IpAddress.parse("192.0.2.10"), Protocol.TCP, 80, 0)));
        web.apply(delete(1));
    }
}
