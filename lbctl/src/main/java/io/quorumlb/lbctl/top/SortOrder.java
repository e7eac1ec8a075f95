package io.quorumlb.lbctl.top;

import io.quorumlb.proto.v1.TrafficStats;

/** An order of the rows, with the key that selects it. */
enum SortOrder {
    TRAFFIC('t'),
    CONNECTIONS('c'),
    NEW('n'),
    IN('i'),
    OUT('o'),
    PACKETS('p'),
    NAME('a');

    private final char key;

    SortOrder(char key) {
        this.key = key;
    }

    char key() {
        return key;
    }

    /** Returns the figure by which rows descend. One that is not measured is below zero. */
    double of(TrafficStats stats) {
        return switch (this) {
            case TRAFFIC -> stats.getReceivedBitsPerSecond() + stats.getReturnedBitsPerSecond();
            case CONNECTIONS -> stats.hasOpenConnections() ? stats.getOpenConnections() : -1;
            case NEW -> stats.hasNewConnectionsPerSecond() ? stats.getNewConnectionsPerSecond() : -1;
            case IN -> stats.getReceivedBitsPerSecond();
            case OUT -> stats.hasReturnedBitsPerSecond() ? stats.getReturnedBitsPerSecond() : -1;
            case PACKETS -> stats.getReceivedPacketsPerSecond() + stats.getReturnedPacketsPerSecond();
            case NAME -> 0;
        };
    }
}
