package io.quorumlb.consensus.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.feature.Feature;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A changed monitor is tried on the eligible members before it may remove most of them. */
class ChangedMonitorTest {
    private static final HealthMonitor OTHER =
            TestObjects.monitor(TestObjects.http("/moved"), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3);

    private static PoolFixture changed(int members) {
        PoolFixture web = PoolFixture.up(members);
        web.apply(Command.setPoolMonitor("web", OTHER));
        return web;
    }

    @Test
    void monitorThatFailsAllMembersRemovesNone() {
        PoolFixture web = changed(4);
        web.see(PoolFixture.DOWN, 1, 2, 3, 4);
        var held = assertInstanceOf(Plan.Held.class, web.plan());
        assertEquals(
                List.of(
                        new Hold(
                                "mass-failure-held",
                                "the changed health monitor fails be1, be2, be3, be4 (4 of 4 of the eligible weight): they stay eligible until they pass it, the monitor is changed again or the guard is overridden")),
                held.holds());
        assertTrue(held.isPersistentHealthHold());
    }

    @Test
    void monitorThatFailsFewMembersRemovesThemAfterAllAreProbed() {
        PoolFixture web = changed(4);
        web.see(PoolFixture.DOWN, 2);
        web.moment = PoolView.Phase.UNTRIED;
        assertEquals(List.of("disputed"), web.held());
        web.moment = PoolView.Phase.FREE;
        web.commit();
        assertEquals(List.of(1, 3, 4), web.eligible());
        assertFalse(web.pool().monitorUntried());
    }

    @Test
    void unanimousFailureAppliesAtOnceAfterTheTrial() {
        PoolFixture web = changed(4);
        web.moment = PoolView.Phase.UNTRIED;
        assertInstanceOf(Plan.Keep.class, web.plan());
        web.moment = PoolView.Phase.FREE;
        Plan.Commit passed = web.commit();
        assertEquals(0, passed.movement().moved());
        assertEquals(GenerationCause.CONFIGURATION, web.current().cause());
        assertInstanceOf(Plan.Keep.class, web.plan());
        web.see(PoolFixture.DOWN, 1, 2, 3, 4);
        web.commit();
        assertEquals(List.of(), web.eligible());
    }

    /** After a standstill nobody has a fresh word for a moment. */
    @Test
    void monitorStaysUntriedWithoutObservations() {
        PoolFixture web = changed(4);
        web.see(PoolFixture.UNDECIDED, 1, 2, 3);
        assertInstanceOf(Plan.Keep.class, web.plan());
        web.see(PoolFixture.DOWN, 1, 2, 3, 4);
        assertEquals(List.of("mass-failure-held"), web.held());
        web.see(PoolFixture.UP, 1, 2);
        web.see(PoolFixture.UNDECIDED, 3, 4);
        web.commit();
        assertFalse(web.pool().monitorUntried(), "most pass it");
    }

    @Test
    void overrideLetsAnUntriedMonitorRemoveMembers() {
        PoolFixture web = changed(2);
        web.see(PoolFixture.DOWN, 1, 2);
        web.override(Guard.MASS_FAILURE);
        web.commit();
        assertEquals(List.of(), web.eligible());
        assertFalse(web.pool().monitorUntried());
    }

    @Test
    void anotherChangeOfTheConfigurationIsNoTrial() {
        PoolFixture web = changed(4);
        web.moment = PoolView.Phase.UNTRIED;
        web.add(5);
        web.commit();
        assertTrue(web.pool().monitorUntried());
    }

    @Test
    void theSameMonitorAgainIsNoChange() {
        PoolFixture web = PoolFixture.up(2);
        web.apply(Command.setPoolMonitor("web", web.pool().monitor()));
        assertFalse(web.pool().monitorUntried());
    }

    @Test
    void monitorHasNoTrialAtFeatureLevelZero() {
        PoolFixture web = PoolFixture.up(2, TestStates.before(Feature.MONITOR_TRIAL));
        web.apply(Command.setPoolMonitor("web", OTHER));
        assertFalse(web.pool().monitorUntried());
    }
}
