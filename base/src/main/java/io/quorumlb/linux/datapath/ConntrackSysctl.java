package io.quorumlb.linux.datapath;

import io.quorumlb.linux.system.Sysctls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The conntrack sysctls that the kernel datapath needs, where conntrack sees only one side of most connections. They
 * apply to the whole network namespace. Timeouts are in seconds.
 */
public enum ConntrackSysctl {
    /** With the default of 2, an entry that is older than the controller's subscription raises no events. */
    EVENTS("nf_conntrack_events", 2, 1),
    /** Lets conntrack pick up a connection whose handshake it has not seen. */
    TCP_LOOSE("nf_conntrack_tcp_loose", 1, 1),
    /** Linux compares a client's RST with the member's last ACK, which it has not seen, and would hide the entry. */
    TCP_IGNORE_INVALID_RST("nf_conntrack_tcp_ignore_invalid_rst", 0, 1),
    /** Otherwise a reply misses its handshake entry if it acknowledges a request that has passed another node. */
    TCP_BE_LIBERAL("nf_conntrack_tcp_be_liberal", 0, 1),
    /** The idle timeout of a one-sided connection: at least one day, as on the userspace datapath. */
    TCP_TIMEOUT_UNACKNOWLEDGED("nf_conntrack_tcp_timeout_unacknowledged", 300, 86_400),
    /**
     * Applies instead after three equal segments, such as keepalives or repeated copies, and on recent kernels to every
     * one-sided connection.
     */
    TCP_TIMEOUT_MAX_RETRANS("nf_conntrack_tcp_timeout_max_retrans", 300, 86_400),
    /** The upper bound of both. */
    TCP_TIMEOUT_ESTABLISHED("nf_conntrack_tcp_timeout_established", 432_000, 0),
    /** The idle timeout of a half-closed connection whose FIN is its last packet. */
    TCP_TIMEOUT_FIN_WAIT("nf_conntrack_tcp_timeout_fin_wait", 120, 0),
    /** The idle timeout of other half-closed connections. */
    TCP_TIMEOUT_CLOSE_WAIT("nf_conntrack_tcp_timeout_close_wait", 60, 0),
    /** The time for which a finished connection keeps its entry, and with it its source port. */
    TCP_TIMEOUT_TIME_WAIT("nf_conntrack_tcp_timeout_time_wait", 120, 0),
    /** The idle timeout of a one-sided or short UDP flow. */
    UDP_TIMEOUT("nf_conntrack_udp_timeout", 30, 0),
    /** The idle timeout of other UDP flows. */
    UDP_TIMEOUT_STREAM("nf_conntrack_udp_timeout_stream", 120, 0);

    /** The directory of the sysctls of this process's network namespace. */
    public static final Path ROOT = Path.of("/proc/sys");

    private final String key;
    private final long linuxDefault;
    private final long floor;

    ConntrackSysctl(String name, long linuxDefault, long floor) {
        this.key = "net.netfilter." + name;
        this.linuxDefault = linuxDefault;
        this.floor = floor;
    }

    /** Returns the name that {@code sysctl} takes. */
    public String key() {
        return key;
    }

    /**
     * Returns the lowest value with which entries last for the given times; 0 if any value works.
     *
     * @param tcp for an idle TCP connection, open or half-closed
     * @param udp for an idle UDP flow
     * @param closedTcp for a finished TCP connection
     */
    public long minimum(Duration tcp, Duration udp, Duration closedTcp) {
        return switch (this) {
            case EVENTS, TCP_LOOSE, TCP_IGNORE_INVALID_RST, TCP_BE_LIBERAL -> floor;
            case TCP_TIMEOUT_UNACKNOWLEDGED,
                    TCP_TIMEOUT_MAX_RETRANS,
                    TCP_TIMEOUT_ESTABLISHED,
                    TCP_TIMEOUT_FIN_WAIT,
                    TCP_TIMEOUT_CLOSE_WAIT -> Math.max(floor, tcp.toSeconds());
            case TCP_TIMEOUT_TIME_WAIT -> closedTcp.toSeconds();
            case UDP_TIMEOUT, UDP_TIMEOUT_STREAM -> udp.toSeconds();
        };
    }

    /** Returns true if the sysctl selects a mode, so that a value above the minimum is wrong too. */
    public boolean isExact() {
        return this == EVENTS;
    }

    /** Returns true if a value meets the {@linkplain #minimum minimum}. */
    public boolean accepts(long value, long minimum) {
        return isExact() ? value == minimum : value >= minimum;
    }

    /**
     * Returns the value that the node wants instead of the current one. A longer timeout is the operator's choice and stays,
     * but Linux's default for finished connections would halve the rate at which source ports return.
     */
    public long desired(long value, long minimum) {
        boolean wastesPorts = this == TCP_TIMEOUT_TIME_WAIT && minimum > 0 && value == linuxDefault;
        return wastesPorts || !accepts(value, minimum) ? minimum : value;
    }

    /** Returns the value on a node whose pools require nothing, unless an operator has changed it. */
    public long usual() {
        return isExact() ? floor : Math.max(linuxDefault, floor);
    }

    /**
     * Returns the current value.
     *
     * @param root normally {@link #ROOT}
     * @throws IOException if it cannot be read, for example because {@code nf_conntrack} is not loaded
     */
    public long read(Path root) throws IOException {
        return Sysctls.read(root, key);
    }

    /**
     * Sets the value.
     *
     * @throws IOException if the process lacks {@code CAP_NET_ADMIN}, or the directory is mounted read-only
     */
    public void write(Path root, long value) throws IOException {
        Sysctls.write(root, key, value);
    }
}
