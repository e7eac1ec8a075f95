package io.quorumlb.ovs.sourcenat.log;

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
}
