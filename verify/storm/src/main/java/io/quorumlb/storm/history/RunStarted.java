package io.quorumlb.storm.history;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The first line of a history.
 *
 * @param version the file format, {@link #VERSION}
 * @param seed the seed from which the run was drawn
 * @param layout the lab's network layout, {@code bgp}, {@code flat}, {@code witness} or {@code routed}
 * @param epochMillis the host's wall clock at time 0
 * @param hosts the host name, such as {@code be1}, for every IP address that a member may get, written as the API
 *     writes it but without brackets or port. Faults and connections name hosts, and the configuration has addresses.
 */
public record RunStarted(int version, long seed, String layout, long epochMillis, Map<String, String> hosts)
        implements Event {
    /** Rises when a reader of the previous version would misread a file. New optional fields do not raise it. */
    public static final int VERSION = 1;

    public RunStarted {
        hosts = Collections.unmodifiableMap(new TreeMap<>(hosts));
    }

    @Override
    public long at() {
        return 0;
    }
}
