package io.quorumlb.lbctl.output;

import io.quorumlb.proto.v1.PlannedGeneration;

/** Describes the effect of a planned generation on slots and connections. */
public final class PlanText {
    private PlanText() {}

    /** Returns for example {@code 264 slots move (0 collateral), established connections are kept}. */
    public static String describeMovement(PlannedGeneration next) {
        if (next.getUnowned() > 0 && next.getUnowned() == next.getMoved()) {
            return "%d unassigned slots are assigned, no connections are affected".formatted(next.getMoved());
        }
        String slots = "%d slots move (%d collateral)".formatted(next.getMoved(), next.getCollateral());
        if (next.getMoved() == 0) {
            return slots;
        }
        return slots + (next.getConnectionsStay() ? ", established connections are kept" : ", their connections break");
    }
}
