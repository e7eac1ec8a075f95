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

    /** Returns the lowest value with which idle TCP and UDP entries last for the given times; 0 if any value works. */
    public long minimum(Duration tcp, Duration udp) {
        return switch (this) {
            case TCP_LOOSE, TCP_IGNORE_INVALID_RST, TCP_BE_LIBERAL -> floor;
            case TCP_TIMEOUT_UNACKNOWLEDGED, TCP_TIMEOUT_MAX_RETRANS, TCP_TIMEOUT_ESTABLISHED ->
                Math.max(floor, tcp.toSeconds());
            case UDP_TIMEOUT, UDP_TIMEOUT_STREAM -> udp.toSeconds();
        };
    }

    /** Returns the value on a node whose pools require nothing, unless an operator has changed it. */
    public long usual() {
        return Math.max(linuxDefault, floor);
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
