package io.quorumlb.node.api.write;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Warns of a write that closes a listener to all clients, or opens a restricted one. */
final class FilterWarnings {
    private static final int LISTED_MAX = 20;

    private FilterWarnings() {}

    static List<String> between(Model before, Model after) {
        Collection<Integer> affected = after.prefixLists().equals(before.prefixLists())
                ? after.listeners().changedSince(before.listeners())
                : after.listeners().keySet();
        return affected.stream()
                .flatMap(id -> after.listeners().find(id).flatMap(listener -> of(listener, before, after)).stream())
                .limit(LISTED_MAX)
                .toList();
    }

    private static Optional<String> of(Listener listener, Model before, Model after) {
        Optional<Listener> old = before.listeners().find(listener.id());
        if (listener.allowList().isEmpty()) {
            return old.flatMap(Listener::allowList)
                    .map(list -> "listener %s is no longer restricted to prefix list %s; 'lbctl undo' reverts it"
                            .formatted(listener.name(), list));
        }
        return old.flatMap(before::closedByFilter).isPresent() ? Optional.empty() : after.closedByFilter(listener);
    }
}
