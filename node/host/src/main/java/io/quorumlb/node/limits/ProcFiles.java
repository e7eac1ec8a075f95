package io.quorumlb.node.limits;

import io.quorumlb.linux.system.Sysctls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads limits and their usage from procfs. A value is empty if its file is missing, as in a network namespace or
 * before a module is loaded.
 *
 * @param root normally {@code /proc}
 */
record ProcFiles(Path root) {
    static final ProcFiles SYSTEM = new ProcFiles(Path.of("/proc"));

    private static final Pattern MEMORY = Pattern.compile("MemTotal:\\s+(\\d{1,15}) kB");
    private static final Pattern OPEN_FILES = Pattern.compile("Max open files\\s+(\\d{1,18})");
    private static final Pattern TCP_SOCKETS =
            Pattern.compile("TCP6?: inuse (\\d{1,10})(?: orphan \\d+ tw (\\d{1,10}))?");
    private static final Pattern PORT_RANGE = Pattern.compile("(\\d{1,5})\\s+(\\d{1,5})");

    OptionalLong sysctl(String key) {
        try {
            return OptionalLong.of(Sysctls.read(sys(), key));
        } catch (IOException _) {
            return OptionalLong.empty();
        }
    }

    /** Returns false if the sysctl is missing, or read-only for this process. */
    boolean trySet(String key, long value) {
        try {
            Sysctls.write(sys(), key, value);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    boolean isReadOnly(String key) {
        Path file = Sysctls.file(sys(), key);
        return Files.exists(file) && !(Sysctls.isOwned(sys(), key) && Files.isWritable(file));
    }

    /** Returns the host's memory; 0 if it is unknown. */
    long memoryBytes() {
        return find(root.resolve("meminfo"), MEMORY)
                .mapToLong(found -> number(found, 1) << 10)
                .sum();
    }

    OptionalLong openFilesMax() {
        return find(root.resolve("self/limits"), OPEN_FILES)
                .mapToLong(found -> number(found, 1))
                .findFirst();
    }

    OptionalLong openFiles() {
        String[] names = root.resolve("self/fd").toFile().list();
        return names == null ? OptionalLong.empty() : OptionalLong.of(names.length);
    }

    OptionalLong localPorts() {
        return find(Sysctls.file(sys(), KernelLimit.LOCAL_PORTS.setting()), PORT_RANGE)
                .mapToLong(found -> number(found, 2) - number(found, 1) + 1)
                .findFirst();
    }

    /** Returns the TCP sockets of this network namespace, including those in TIME_WAIT. */
    long tcpSockets() {
        return Stream.of("net/sockstat", "net/sockstat6")
                .flatMap(name -> find(root.resolve(name), TCP_SOCKETS))
                .mapToLong(found -> number(found, 1) + number(found, 2))
                .sum();
    }

    private Path sys() {
        return root.resolve("sys");
    }

    private static long number(MatchResult found, int group) {
        String digits = found.group(group);
        return digits == null ? 0 : Long.parseLong(digits);
    }

    private static Stream<MatchResult> find(Path file, Pattern pattern) {
        try {
            return Files.readAllLines(file).stream()
                    .flatMap(line -> pattern.matcher(line).results());
        } catch (IOException _) {
            return Stream.empty();
        }
    }
}
