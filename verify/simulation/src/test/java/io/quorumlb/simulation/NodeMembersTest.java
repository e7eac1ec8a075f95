package io.quorumlb.simulation;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks all invariants in worlds whose direct pool has members on two nodes. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class NodeMembersTest {
    private static final Workload NODE_MEMBERS = new Workload(Profile.NODE_MEMBERS);

    @Test
    void invariantsHold() {
        RunSummary.require(NODE_MEMBERS.seeds(3, 1, 3));
    }

    @Test
    @Tag("long")
    void replacementsKeepTheInvariantsInOtherModesToo() {
        RunSummary.require(
                new Workload(Profile.CONNECTIONS).from(WorldSettings.FIRST_SEED_WITH_REPLACEMENTS + 1, 9, 3));
    }

    @Test
    @Tag("long")
    void invariantsHoldInMoreWorlds() {
        RunSummary.require(NODE_MEMBERS.from(4, 15, 3));
    }
}
