package io.quorumlb.lbctl.context;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The saved cluster connections.
 *
 * @param current the name of the default context; empty if there is none
 * @param byName all contexts
 */
public record Contexts(Optional<String> current, SortedMap<String, ConnectionSettings> byName) {
    public Contexts {
        byName = Collections.unmodifiableSortedMap(new TreeMap<>(byName));
    }

    /** Returns an empty set of contexts. */
    public static Contexts none() {
        return new Contexts(Optional.empty(), new TreeMap<>());
    }

    /**
     * Returns the named context.
     *
     * @throws CommandFailure with the existing names, if it does not exist
     */
    public ConnectionSettings get(String name) {
        ConnectionSettings found = byName.get(name);
        if (found == null) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "context '%s' does not exist; %s"
                            .formatted(
                                    name,
                                    byName.isEmpty()
                                            ? "create one with 'lbctl config set-context'"
                                            : "available: " + String.join(", ", byName.keySet())));
        }
        return found;
    }

    /** Returns a copy with the context added or replaced. */
    public Contexts with(String name, ConnectionSettings settings) {
        SortedMap<String, ConnectionSettings> next = new TreeMap<>(byName);
        next.put(name, settings);
        return new Contexts(current, next);
    }

    /** Returns a copy without the context. If it was current, the copy has no current context. */
    public Contexts without(String name) {
        SortedMap<String, ConnectionSettings> next = new TreeMap<>(byName);
        next.remove(name);
        return new Contexts(current.filter(next::containsKey), next);
    }

    /** Returns a copy with another current context. */
    public Contexts withCurrent(String name) {
        return new Contexts(Optional.of(name), byName);
    }
}
