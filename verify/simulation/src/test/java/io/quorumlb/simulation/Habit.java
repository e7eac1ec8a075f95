package io.quorumlb.simulation;

/** The traffic pattern of a simulated connection. */
enum Habit {
    /** One request and its response. */
    SHORT,
    /** A request every second or so. */
    BUSY,
    /** A pooled database session: silent for nearly the idle timeout between requests. */
    IDLE,
    /** The server speaks first and keeps pushing; the client only acknowledges. */
    SERVER_PUSH,
    /** The client sends its FIN with the request, and then acknowledges a long response. */
    HALF_CLOSED,
    /** A UDP flow that stays active. */
    DATAGRAMS
}
