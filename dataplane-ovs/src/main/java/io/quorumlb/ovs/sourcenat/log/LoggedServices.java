package io.quorumlb.ovs.sourcenat.log;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Selects the connections to log, and names them. */
@FunctionalInterface
public interface LoggedServices {
    /**
     * The names in a connection's records.
     *
     * @param member in the form {@code POOL/NAME}; empty if the configuration no longer has it
     */
    record Names(String service, String member) {}

    /** Returns the names for a listener's connection to a member; empty if it is not logged. */
    Optional<Names> find(int listenerId, int memberId);

    /** Returns a selection that asks the given one once per listener and member. For one thread. */
    static LoggedServices cached(LoggedServices services) {
        Map<Long, Optional<Names>> results = new HashMap<>();
        // Unlike the argument of computeIfAbsent, this creates no lambda for each connection.
        return (listener, member) -> {
            Long key = (long) listener << Integer.SIZE | member;
            Optional<Names> names = results.get(key);
            if (names == null) {
                names = services.find(listener, member);
                results.put(key, names);
            }
            return names;
        };
    }
}
