package io.quorumlb.consensus.manifest;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.CreateListener;
import io.quorumlb.consensus.machine.command.Command.DeleteMember.Departure;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.ServiceNames;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** The services that a manifest describes completely. Each is a pool, its members and the listeners named after it. */
public record ExactServices(SortedSet<String> names) {
    /** No service. */
    public static final ExactServices NONE = new ExactServices(List.of());

    public ExactServices {
        names = Collections.unmodifiableSortedSet(new TreeSet<>(names));
    }

    /** Takes the service names in any order. */
    public ExactServices(List<String> names) {
        this(new TreeSet<>(names));
    }

    /** Returns true if the pool belongs to one of the services. */
    public boolean hasPool(String pool) {
        return names.contains(pool);
    }

    /** Returns the services' members and listeners among the given objects. */
    Manifest partsOf(Manifest all) {
        return new Manifest(
                List.of(),
                List.of(),
                all.members().stream().filter(member -> hasPool(member.pool())).toList(),
                all.listeners().stream().filter(this::hasListener).toList());
    }

    private boolean hasListener(CreateListener entry) {
        return hasPool(entry.pool())
                && ServiceNames.isListenerOf(entry.listener().name(), entry.pool());
    }

    /**
     * Makes the services' deleted members wait for their replacements. In a pool that gains no enabled member they
     * leave at once, which the disruption guard limits.
     */
    List<Command.Edit> awaitingReplacements(List<Command.Edit> edits) {
        SortedSet<String> gaining = new TreeSet<>();
        for (Command.Edit edit : edits) {
            if (edit instanceof Command.CreateMember create
                    && hasPool(create.pool())
                    && create.member().acceptsTraffic()) {
                gaining.add(create.pool());
            }
        }
        return edits.stream()
                .map(edit -> edit instanceof Command.DeleteMember delete && gaining.contains(delete.pool())
                        ? new Command.DeleteMember(delete.pool(), delete.member(), Departure.WHEN_REPLACED)
                        : edit)
                .toList();
    }

    /** Returns the services in which a revision made a member outgoing, restored one or renamed one. */
    static ExactServices replacedBetween(Model before, Model after) {
        return new ExactServices(after.members().changedSince(before.members()).stream()
                .flatMap(id -> after.members().find(id).stream())
                .filter(member -> before.members()
                        .find(member.id())
                        .filter(old -> old.replacedAfter() != member.replacedAfter()
                                || !old.name().equals(member.name()))
                        .isPresent())
                .map(member -> Manifest.named(member, after).pool())
                .toList());
    }
}
