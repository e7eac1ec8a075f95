package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.node.setup.Distribution;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.testing.OvsTools;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A host on which {@code lbnode init} or {@code join} configures a real node. Its processes run in its network
 * namespace, and see private directories as {@code /run} and {@code /var/lib}.
 */
final class InstalledHost implements AutoCloseable {
    private static final String NOBODY = "65534";
    private static final String BIRD_FILE = "bird.conf";
    private static final int LOG_LINES = 25;

    private final FlatHost host;
    private final Path directory;
    private final String classPath;
    private final Optional<PrivateSwitch> ovs;
    private final List<Process> daemons = new ArrayList<>();
    private Optional<Process> controller = Optional.empty();

    private InstalledHost(FlatHost host, Path directory, String classPath, Optional<PrivateSwitch> ovs)
            throws IOException {
        this.host = host;
        this.directory = directory;
        this.classPath = classPath;
        this.ovs = ovs;
        Files.createDirectories(directory.resolve("run"));
        Files.createDirectories(directory.resolve("lib"));
    }

    /** Returns a host with a running Open vSwitch. */
    static InstalledHost forwarder(FlatHost host, Path parent) throws IOException {
        Path directory = parent.resolve(host.name());
        var ovs = PrivateSwitch.inNamespace(
                Files.createDirectories(directory.resolve("run/openvswitch")), host.namespace());
        return new InstalledHost(host, directory, System.getProperty("java.class.path"), Optional.of(ovs));
    }

    /** Returns a host without Open vSwitch, whose commands run as the user nobody. */
    static InstalledHost witness(FlatHost host, Path parent) throws IOException {
        Path directory = Files.createDirectories(parent.resolve(host.name()));
        // The class path may be in a home directory that the unprivileged user cannot read.
        List<String> entries = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(":", -1)) {
            if (Files.exists(Path.of(entry))) {
                Path copy = directory.resolve("entry" + entries.size() + (entry.endsWith(".jar") ? ".jar" : ""));
                OvsTools.run(List.of("cp", "-rL", "--no-preserve=mode", entry, copy.toString()));
                entries.add(copy.toString());
            }
        }
        OvsTools.run(List.of("chown", NOBODY, directory.toString()));
        return new InstalledHost(host, directory, String.join(":", entries), Optional.empty());
    }

    /** Gives the host an empty, private configuration of BIRD, and the route files that the package creates. */
    void installBird() throws IOException {
        Files.createDirectories(directory.resolve("run/bird"));
        Files.createDirectories(directory.resolve("run/quorumlb"));
        for (String file : List.of(BIRD_FILE, "run/quorumlb/vips.conf", "run/quorumlb/vips6.conf")) {
            Files.createFile(directory.resolve(file));
        }
    }

    /** Starts BIRD and the watchdog, as {@code lbnode init} and {@code join} do through systemd. */
    void startBird() throws IOException {
        Redirect log = Redirect.appendTo(directory.resolve("bird.log").toFile());
        daemons.add(spawn(List.of("bird", "-f"), log));
        daemons.add(spawn(
                List.of(Repository.path("node/src/main/libexec/lbnode-watchdog").toString()), log));
    }

    FlatHost host() {
        return host;
    }

    private Path home() {
        return directory.resolve("node");
    }

    private Path file() {
        return home().resolve("node.yaml");
    }

    /** Returns the CA that {@code lbnode init} has created. */
    Path authority() {
        return home().resolve("ca");
    }

    /** Runs a command line of {@code lbnode init} or {@code join}, and returns its output. */
    String configure(String command) throws IOException {
        boolean first = !Files.exists(file());
        String output = lbnode(command.replaceFirst("^lbnode ", "")
                + (ovs.isPresent() ? " --access " + home().resolve("access") : " --directory " + home()));
        if (first && ovs.isPresent()) {
            // The private switch has only the userspace datapath, whatever the kernel offers.
            Files.writeString(file(), Files.readString(file()).replace("datapathType: system", "datapathType: netdev"));
            var _ = lbnode("setup");
        }
        return output;
    }

    /** Runs {@code lbnode} with the node's file as its last argument. It must succeed. */
    String lbnode(String arguments) throws IOException {
        Path output = directory.resolve("command.log");
        int status = launch(List.of(arguments.split(" ")), Redirect.to(output.toFile()))
                .onExit()
                .join()
                .exitValue();
        assertEquals(0, status, arguments + ": " + Files.readString(output));
        return Files.readString(output);
    }

    private Process launch(List<String> arguments, Redirect output) throws IOException {
        List<String> command = new ArrayList<>(NamespaceCluster.lbnodeCommand(classPath));
        command.addAll(arguments);
        command.add(file().toString());
        return spawn(command, output);
    }

    private Process spawn(List<String> program, Redirect output) throws IOException {
        String bird = Files.exists(directory.resolve(BIRD_FILE))
                ? "mount --bind $0/%s %s; "
                        .formatted(BIRD_FILE, Distribution.current().birdFile())
                : "";
        // 'ip netns exec' has already given the process its own mount namespace.
        List<String> command = new ArrayList<>(host.namespace()
                .inside(
                        "sh",
                        "-ec",
                        bird + "mount --bind $0/run /run; mount --bind $0/lib /var/lib; cd $0; exec \"$@\"",
                        directory.toString()));
        if (ovs.isEmpty()) {
            command.addAll(
                    List.of("setpriv", "--reuid", NOBODY, "--regid", NOBODY, "--clear-groups", "--bounding-set=-all"));
        }
        command.addAll(program);
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output)
                .start();
    }

    void start() throws IOException {
        controller = Optional.of(launch(
                List.of(), Redirect.appendTo(directory.resolve("node.log").toFile())));
    }

    void stop() {
        controller.ifPresent(process -> process.destroyForcibly().onExit().join());
    }

    boolean isRunning() {
        return controller.filter(Process::isAlive).isPresent();
    }

    /** Deletes the configuration, the keys and the data of a stopped witness. */
    void erase() {
        OvsTools.run(List.of("rm", "-r", home().toString()));
    }

    /** Returns the kernel's description of the controller's process. */
    String processStatus() throws IOException {
        return Files.readString(
                Path.of("/proc/%d/status".formatted(controller.orElseThrow().pid())));
    }

    /** Runs a command line of lbctl against this node, whatever its exit status. */
    CommandResult attempt(String command) {
        Path socket = ovs.isPresent() ? directory.resolve("run/quorumlb/api.sock") : home().resolve("api.sock");
        return CommandResult.line(
                command.replaceFirst("^lbctl", "--endpoints unix:%s --timeout 60s".formatted(socket)));
    }

    /** Returns the node's status and the end of its log, for a failure. */
    String describe() {
        try {
            Path file = directory.resolve("node.log");
            List<String> log = Files.exists(file) ? Files.readAllLines(file) : List.of();
            return "%s:%n%s%s%s"
                    .formatted(
                            host.name(),
                            isRunning() ? attempt("lbctl status").out() : "",
                            isRunning() ? attempt("lbctl doctor").out() : "",
                            String.join("\n", log.subList(Math.max(0, log.size() - LOG_LINES), log.size())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        stop();
        daemons.forEach(process -> process.destroyForcibly().onExit().join());
        ovs.ifPresent(PrivateSwitch::close);
    }

    /** Returns the command for the other hosts that {@code lbnode init} has printed. */
    static String joinCommand(String output) {
        return Pattern.compile("lbnode join \\S+/\\S+")
                .matcher(output)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(output))
                .group();
    }

    /** The limit only ends a hang. */
    static void await(List<InstalledHost> hosts, String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + Duration.ofMinutes(4).toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(
                    System.nanoTime() < deadline,
                    () -> hosts.stream()
                            .map(InstalledHost::describe)
                            .collect(Collectors.joining("\n", "gave up waiting for " + what + "\n", "")));
            LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
        }
    }
}
