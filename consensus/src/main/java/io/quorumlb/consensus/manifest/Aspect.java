package io.quorumlb.consensus.manifest;

import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.field.ObjectField;
import io.quorumlb.consensus.field.Patch;
import io.quorumlb.consensus.machine.command.Command;

/**
 * The part of an object that an edit changes. Edits of different aspects do not conflict.
 *
 * @param displayName the name used in messages, unique per kind of object
 */
record Aspect(String displayName) implements Comparable<Aspect> {
    static final Aspect EXISTENCE = new Aspect("existence");
    static final Aspect WEIGHT = of(MemberFields.WEIGHT);
    static final Aspect CEILING = of(MemberFields.CEILING);

    /** Returns the aspect of an edit from the manifest diff, which changes one field per edit. */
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
                    Command.DeleteLoadBalancer _,
                    Command.CreatePrefixList _,
                    Command.DeletePrefixList _ -> EXISTENCE;
            case Command.UpdatePool update -> of(update.patch());
            case Command.UpdateMember update -> of(update.patch());
            case Command.SetSegmentGateways _ -> new Aspect("addressing");
            case Command.PreparePoolUpgrade _, Command.CancelPoolUpgrade _ -> new Aspect("algorithm or slot count");
            case Command.SetListener _, Command.SetWhenEmpty _, Command.SetLoadBalancer _ -> new Aspect("definition");
            case Command.UpdatePrefixList _ -> new Aspect("content");
            case Command.SetLabels _ -> new Aspect("labels");
        };
    }

    private static Aspect of(Patch<?> patch) {
        return of(patch.assignments().getFirst().field());
    }

    private static Aspect of(ObjectField<?, ?> field) {
        return new Aspect(field.displayName());
    }

    @Override
    public int compareTo(Aspect other) {
        return displayName.compareTo(other.displayName);
    }

    @Override
    public String toString() {
        return displayName;
    }
}
