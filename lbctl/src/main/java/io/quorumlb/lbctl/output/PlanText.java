package io.quorumlb.lbctl.output;

import io.quorumlb.proto.v1.PlannedGeneration;

/** What a planned generation does to slots and connections, in words. */
public final class PlanText {
    private PlanText() {}

    /** Returns for example {@code 264 slots move, 0 of them needlessly, their connections stay with their members}. */
    public static String movement(PlannedGeneration next) {
        if (next.getUnowned() > 0 && next.getUnowned() == next.getMoved()) {
            return "%d unowned slots get an owner, no connection is affected".formatted(next.getMoved());
        }
        String slots = "%d slots move, %d of them needlessly".formatted(next.getMoved(), next.getCollateral());
        if (next.getMoved() == 0) {
            return slots;
        }
        return slots
                + (next.getConnectionsStay()
                        ? ", their connections stay with their members"
                        : ", their connections break");
    }
}
