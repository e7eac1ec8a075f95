package io.quorumlb.linux;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/**
 * The conntrack sysctls that handovers and shared member ports need on the kernel datapath, where conntrack sees only
 * the client's side of a connection. They apply to the whole network namespace.
 */
public enum ConntrackSysctl {
    /** Lets conntrack pick up a connection whose handshake it has not seen. */
    TCP_LOOSE("net.netfilter.nf_conntrack_tcp_loose", 1),
    /**
     * The idle timeout of a one-sided connection, in seconds: one day, as on the userspace datapath. The default is
     * 300.
     */
    TCP_TIMEOUT_UNACKNOWLEDGED("net.netfilter.nf_conntrack_tcp_timeout_unacknowledged", 86_400);

    /** The directory of the sysctls of this process's network namespace. */
    public static final Path ROOT = Path.of("/proc/sys");

    private final String key;
    private final long minimum;

    ConntrackSysctl(String key, long minimum) {
        this.key = key;
        this.minimum = minimum;
    }

    /** Returns the name that {@code sysctl} takes. */
    public String key() {
        return key;
    }

    /** Returns the lowest value that works. */
    public long minimum() {
        return minimum;
    }

    /**
     * Returns the current value.
     *
     * @param root normally {@link #ROOT}
     * @throws IOException if it cannot be read, for example because {@code nf_conntrack} is not loaded
     */
    public long read(Path root) throws IOException {
        String text;
        // A numeric sysctl must be read in one call. Files.readString starts with a single byte and gets only the first
        // digit.
        try (BufferedReader reader = Files.newBufferedReader(file(root))) {
            text = Objects.requireNonNullElse(reader.readLine(), "").strip();
        }
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IOException("%s is '%s', expected a number".formatted(key, text), e);
        }
    }

    /**
     * Sets the value to the minimum.
     *
     * @throws IOException if the process lacks {@code CAP_NET_ADMIN}, or the directory is mounted read-only
     */
    public void setToMinimum(Path root) throws IOException {
        Files.writeString(file(root), minimum + "\n", StandardOpenOption.WRITE);
    }

    private Path file(Path root) {
        return root.resolve(key.replace('.', '/'));
    }
}
