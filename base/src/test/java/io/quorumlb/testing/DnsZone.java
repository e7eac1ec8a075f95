package io.quorumlb.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A dnsmasq process that serves the zone {@code test} on a loopback address of its own and forwards nothing. */
public final class DnsZone implements AutoCloseable {
    private static final Path PROGRAM = Path.of("/usr/sbin/dnsmasq");

    /** Below the ephemeral ports, so that it stays free during a restart. */
    private static final int PORT = 15_953;

    private static final AtomicInteger INSTANCES = new AtomicInteger();

    private final String address;
    private Optional<Process> process = Optional.empty();

    /** Reserves an address, at which nothing listens yet. */
    public DnsZone() {
        Prerequisites.program(PROGRAM.toString());
        long pid = ProcessHandle.current().pid();
        address = "127.%d.%d.%d".formatted(1 + pid / 256 % 250, pid % 256, 1 + INSTANCES.getAndIncrement() % 250);
    }

    /** Returns the server's address and port. */
    public String server() {
        return address + ":" + PORT;
    }

    /** Restarts the server with these dnsmasq options, such as {@code host-record=web.test,10.20.0.2}. */
    public void serve(String... options) throws IOException {
        close();
        List<String> command = new ArrayList<>(List.of(
                PROGRAM.toString(),
                "--no-daemon",
                "--conf-file=/dev/null",
                "--log-facility=-",
                "--no-resolv",
                "--no-hosts",
                "--bind-interfaces",
                "--local=/test/",
                "--listen-address=" + address,
                "--port=" + PORT));
        Stream.of(options).forEach(option -> command.add("--" + option));
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("LC_ALL", "C");
        Process started = builder.start();
        process = Optional.of(started);
        var output = new StringBuilder();
        while (output.indexOf("started, version") < 0) {
            String line = started.inputReader(StandardCharsets.UTF_8).readLine();
            if (line == null) {
                throw new IOException("dnsmasq ended: " + output);
            }
            output.append(line);
        }
    }

    /** Stops the server. */
    @Override
    public void close() {
        process.ifPresent(running -> running.destroyForcibly().onExit().join());
        process = Optional.empty();
    }
}
