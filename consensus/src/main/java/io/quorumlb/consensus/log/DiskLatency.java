package io.quorumlb.consensus.log;

/** The write latency class of the disk that holds the Raft log. */
public enum DiskLatency {
    /** Normal latency. */
    NORMAL,
    /** A write has taken more than one second, now or within the last minute. */
    SLOW,
    /** A write has been pending for two seconds. */
    STUCK
}
