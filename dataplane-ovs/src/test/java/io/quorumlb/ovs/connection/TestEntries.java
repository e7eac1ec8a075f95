package io.quorumlb.ovs.connection;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import java.time.Duration;
import java.util.List;

/** Entries and rules for tests of the sweep. */
public final class TestEntries {
    /** A bit of the member ID, with which the rules take the member for lost. */
    public static final int LOST_MEMBER = 1 << 23;

    public static final int POOL = 7;
    public static final int MEMBER = 71;

    /** The flags of a connection that the switch forwards. */
    public static final int LIVE = ConnectionEntry.ESTABLISHED | ConnectionEntry.CARRIED;

    private TestEntries() {}

    /** Rules that treat all entries alike, with an idle timeout of ten minutes. */
    public record Rules(boolean tracking, SweepRules.Relevance all, Duration idle) implements SweepRules {
        public static final Rules CURRENT = new Rules(true, Relevance.CURRENT);

        /** Creates rules with an idle timeout of ten minutes. */
        public Rules(boolean tracking, SweepRules.Relevance all) {
            this(tracking, all, Duration.ofMinutes(10));
        }

        @Override
        public Replication replication() {
            return new Replication(1, List.of(), List.of(), false);
        }

        @Override
        public Relevance relevance(ConnectionEntry entry) {
            return all;
        }

        @Override
        public boolean needsReset(ConnectionEntry entry) {
            return (entry.member() & LOST_MEMBER) != 0;
        }

        @Override
        public Duration tcpIdleTimeout(int pool) {
            return idle;
        }
    }

    /** Returns the low half of a label. */
    public static long label(int listener, int pool, int detail) {
        return (long) detail << ConnectionEntry.DETAIL_OFFSET | (long) pool << ConnectionEntry.POOL_OFFSET | listener;
    }

    /** Returns an entry of listener 1 in epoch 1. */
    public static ConnectionEntry entry(Protocol protocol, int clientPort, int flags) {
        return entry(protocol, clientPort, flags, label(1, POOL, 1));
    }

    /** Returns an entry with a label. */
    public static ConnectionEntry entry(Protocol protocol, int clientPort, int flags, long label) {
        return new ConnectionEntry(
                protocol,
                IpAddress.parse("192.0.2.1"),
                clientPort,
                IpAddress.parse("10.99.0.10"),
                80,
                flags | MEMBER,
                0,
                label);
    }
}
