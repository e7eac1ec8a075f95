package io.quorumlb.ovs.sourcenat.log;

import io.quorumlb.ovs.hash.Tuple;
import java.util.Optional;

/** One line of the connection log. Times are milliseconds since the epoch. */
sealed interface LogRecord {
    /** The occasions on which a connection is logged. */
    enum Event {
        /** The connection has lasted, and this node has opened it. */
        OPEN,
        /** This node continues the log of a connection that another node or an earlier controller has opened. */
        RESUME,
        CLOSE
    }

    /** The ways in which a connection ends. */
    enum End {
        /** Both ends have sent a FIN, the client first. */
        CLIENT_CLOSED,
        /** Both ends have sent a FIN, the member first. */
        MEMBER_CLOSED,
        /** The order of the FINs is unknown, or a probe has found the member's socket gone. */
        CLOSED,
        /** One of the ends has sent a reset. */
        RESET,
        /** The cluster no longer has its member, its listener or its source address. */
        EVICTED,
        /** An operator has reset it. */
        OPERATOR,
        /** Its entries have timed out. */
        EXPIRED,
        /** Its end was missed: it has vanished while it was young, or another connection has its ports. */
        UNKNOWN
    }

    /** The reasons why records are missing before a {@link Gap}. */
    enum Reason {
        /** The controller has just begun to log. */
        STARTED,
        /** The switch's reports were lost, in an unknown number. */
        REPORTS_LOST,
        /** The records were lost, and counted. */
        RECORDS_LOST
    }

    /**
     * The state of a connection.
     *
     * @param id the same in all records of the connection, on all nodes
     * @param request from the client to the VIP
     * @param reply from the member to the source address
     * @param end present for {@link Event#CLOSE}
     */
    record Connection(
            long time,
            Event event,
            long id,
            LoggedServices.Names names,
            Tuple request,
            Tuple reply,
            long durationMillis,
            Optional<End> end)
            implements LogRecord {}

    /**
     * A member's failure to accept a handshake.
     *
     * @param request from the client to the VIP
     * @param asked from the client to the member
     * @param refused false if the member has not responded in time
     */
    record Retry(long time, LoggedServices.Names names, Tuple request, Tuple asked, boolean refused)
            implements LogRecord {}

    /**
     * Marks missing records.
     *
     * @param records their number; 0 if it is unknown
     */
    record Gap(long time, Reason reason, long records) implements LogRecord {}
}
