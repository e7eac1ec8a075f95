package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** A cluster of one real node, with its controller process and its Open vSwitch in a network namespace. */
final class NamespaceCluster implements AutoCloseable {
    private final FlatHost host;
    private final Path directory;
    private final PrivateSwitch ovs;
    private Process controller;

    /**
     * Runs {@code lbnode setup} and starts the node.
     *
     * @param links the sections {@code uplink} and {@code links} of node.yaml
     */
    NamespaceCluster(FlatHost host, Path parent, String address, String links) throws IOException {
        this.host = host;
        directory = Files.createDirectory(parent.resolve(host.name()));
        ovs = PrivateSwitch.inNamespace(directory, host.namespace());
        try {
            Files.writeString(directory.resolve("node.yaml"), """
        node: n1
        cluster: {id: %s, nodes: [{id: n1, address: %s}]}
        peers: plaintext
        data: %3$s/data
        socket: %3$s/api.sock
        ovs: {bridge: br0, rundir: %3$s}
        dataplane: {datapathType: netdev}
        """.formatted(host.name(), address, directory) + links);
            assertEquals(0, lbnode("setup").onExit().join().exitValue(), this::log);
            controller = lbnode();
        } catch (IOException | AssertionError e) {
            ovs.close();
            throw e;
        }
    }

    /** Returns the command that starts lbnode. */
    static List<String> lbnodeCommand(String classPath) {
        return List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djdk.net.hosts.file=/etc/hosts",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                classPath,
                "io.quorumlb.node.cli.Main");
    }

    private Process lbnode(String... verb) throws IOException {
        List<String> command = new ArrayList<>(host.namespace().inside());
        command.addAll(lbnodeCommand(System.getProperty("java.class.path")));
        command.addAll(List.of(verb));
        command.add(directory.resolve("node.yaml").toString());
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("node.log").toFile())
                .start();
    }

    /** Returns the output of the current controller process. */
    private String log() {
        try {
            return Files.readString(directory.resolve("node.log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for a condition; a failure shows the node's state. The limit allows for a JVM's start on a busy host. */
    void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(
                    controller.isAlive() && System.nanoTime() < deadline,
                    () -> "no '%s'%n%s".formatted(what, describe()));
            LockSupport.parkNanos(Duration.ofMillis(300).toNanos());
        }
    }

    /** Waits until the output of a command contains a match of a regular expression. */
    void awaitOutput(String line, String expected) {
        await(
                line + ": " + expected,
                () -> Pattern.compile(expected).matcher(attempt(line).out()).find());
    }

    private String describe() {
        List<String> log = log().lines().toList();
        return String.join(
                "\n",
                attempt("status").out(),
                attempt("cluster status").out(),
                String.join("\n", log.subList(Math.max(0, log.size() - 15), log.size())),
                ovs.appctl("dpctl/dump-flows"));
    }

    /** Runs lbctl, whatever its exit status. */
    CommandResult attempt(String line) {
        return CommandResult.line("--endpoints unix:%s/api.sock --timeout 60s %s".formatted(directory, line));
    }

    /** Runs lbctl, which must succeed, and returns its output. */
    String lbctl(String line) {
        return attempt(line).endsWith(ExitCode.SUCCESS).out();
    }

    PrivateSwitch ovs() {
        return ovs;
    }

    long controllerPid() {
        return controller.pid();
    }

    /** Kills the controller and starts it again. */
    void restartController() throws IOException {
        stopController();
        controller = lbnode();
    }

    private void stopController() {
        controller.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        stopController();
        ovs.close();
    }
}
