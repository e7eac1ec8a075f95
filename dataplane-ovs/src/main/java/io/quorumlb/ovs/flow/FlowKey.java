package io.quorumlb.ovs.flow;

import org.jspecify.annotations.Nullable;

/**
 * The identity of a flow in a switch: adding a flow with an existing key replaces that flow. Keys sort in reading
 * order: by table, then by descending priority, then by match.
 *
 * @param table table number, 0..254
 * @param priority 0..65535, the highest matching flow wins
 * @param match the packets that the flow applies to
 */
public record FlowKey(int table, int priority, Match match) implements Comparable<FlowKey> {
    /** The table in which the switch learns one flow per client. It is neither read back nor monitored. */
    public static final int CLIENT_TABLE = 106;

    /** The table in which the controller of source NAT marks listeners. It is neither read back nor monitored either. */
    public static final int PORT_REUSE_TABLE = 61;

    /** The table with the flow that lets the switch withhold refusals while its controller runs. */
    public static final int RETRY_LEASE_TABLE = 67;

    public static final int TABLE_MAX = 254;

    private static final int PRIORITY_MAX = 0xffff;

    /** Checks the ranges. */
    public FlowKey {
        if (table < 0 || table > TABLE_MAX) {
            throw new IllegalArgumentException("table must be 0..254, got " + table);
        }
        if (priority < 0 || priority > PRIORITY_MAX) {
            throw new IllegalArgumentException("priority must be 0..65535, got " + priority);
        }
    }

    /** Returns true for a table whose flows come and go, and are no part of the intent. */
    public static boolean isTransient(int table) {
        return expires(table) || table == PORT_REUSE_TABLE;
    }

    /** Returns true for a table in which all flows have a timeout. */
    public static boolean expires(int table) {
        return table == CLIENT_TABLE || table == RETRY_LEASE_TABLE;
    }

    // Written out because the generated record method uses method handles, which is slow at 100,000 flows.
    @Override
    public boolean equals(@Nullable Object other) {
        if (this == other) {
            return true;
        }
        return other instanceof FlowKey same
                && table == same.table
                && priority == same.priority
                && match.equals(same.match);
    }

    @Override
    public int hashCode() {
        return (match.hashCode() * 31 + priority) * 31 + table;
    }

    @Override
    public int compareTo(FlowKey other) {
        int order = Integer.compare(table, other.table);
        if (order == 0) {
            order = Integer.compare(other.priority, priority);
        }
        return order != 0 ? order : match.compareTo(other.match);
    }

    /** Returns the key in {@code ovs-ofctl} syntax, for example {@code table=11,priority=100,reg0=0x1}. */
    @Override
    public String toString() {
        String fields = match.toString();
        return "table=" + table + ",priority=" + priority + (fields.isEmpty() ? "" : "," + fields);
    }
}
