package io.quorumlb.node.api.write;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import java.util.List;
import java.util.Optional;

/**
 * A listener that a write changes or deletes.
 *
 * @param next the listener that its clients reach afterwards, under any name; empty if there is none
 */
record ListenerChange(Listener old, Optional<Listener> next) {
    /** Returns the changes in ID order. */
    static List<ListenerChange> between(Model before, Model after) {
        return after.listeners().changedSince(before.listeners()).stream()
                .flatMap(id -> before.listeners().find(id).stream())
                .map(old -> new ListenerChange(old, successor(old, after)))
                .toList();
    }

    /** Returns the listener that has the VIP, the protocol and the ports of an earlier one. */
    static Optional<Listener> successor(Listener old, Model after) {
        return after.listeners()
                .find(old.id())
                .filter(same -> hasSameAddress(old, same))
                .or(() -> after.listenersOn(old.vip()).stream()
                        .filter(other -> hasSameAddress(old, other))
                        .findFirst());
    }

    private static boolean hasSameAddress(Listener one, Listener other) {
        return one.vip().equals(other.vip())
                && one.traffic().transport().equals(other.traffic().transport())
                && one.traffic().ports().equals(other.traffic().ports());
    }
}
