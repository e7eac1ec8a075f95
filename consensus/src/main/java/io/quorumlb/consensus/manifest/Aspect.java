package io.quorumlb.consensus.manifest;

import io.quorumlb.consensus.machine.Command;

/** The part of an object that an edit changes. Edits of different aspects do not conflict. */
enum Aspect {
    EXISTENCE("existence"),
    GATEWAYS("gateways"),
    MONITOR("health monitor"),
    GUARDS("guards"),
    TABLE("algorithm or slot count"),
    MIN_ELIGIBLE("min-eligible"),
    FOLLOW("followed pool"),
    ADMIN("administrative state"),
    WEIGHT("weight"),
    CEILING("ceiling"),
    MAC("MAC address"),
    DEFINITION("definition"),
    LABELS("labels");

    private final String displayName;

    Aspect(String displayName) {
        this.displayName = displayName;
    }

    static Aspect of(Command.Edit edit) {
        return switch (edit) {
            case Command.CreateSegment _,
                    Command.DeleteSegment _,
                    Command.CreatePool _,
                    Command.DeletePool _,
                    Command.CreateMember _,
                    Command.DeleteMember _,
                    Command.CreateListener _,
                    Command.DeleteListener _,
                    Command.CreateLoadBalancer _,
                    Command.DeleteLoadBalancer _ -> EXISTENCE;
            case Command.SetSegmentGateways _ -> GATEWAYS;
            case Command.SetPoolMonitor _ -> MONITOR;
            case Command.SetPoolGuards _ -> GUARDS;
            case Command.SetMinEligible _ -> MIN_ELIGIBLE;
            case Command.SetPoolFollow _ -> FOLLOW;
            case Command.PreparePoolUpgrade _, Command.CancelPoolUpgrade _ -> TABLE;
            case Command.SetMemberAdmin _ -> ADMIN;
            case Command.SetMemberWeight _ -> WEIGHT;
            case Command.SetMemberCeiling _ -> CEILING;
            case Command.SetMemberMac _ -> MAC;
            case Command.SetListener _, Command.SetWhenEmpty _, Command.SetLoadBalancer _ -> DEFINITION;
            case Command.SetLabels _ -> LABELS;
        };
    }

    /** Returns the name used in messages. */
    @Override
    public String toString() {
        return displayName;
    }
}
