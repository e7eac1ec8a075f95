package io.quorumlb.ovs.testbed;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Namespace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A host of a {@link FlatNetwork}. It can be a client and a server; {@code flat_host.py} does the work. */
public final class FlatHost implements AutoCloseable {
    /** The result of a command that succeeded. */
    public static final String OK = "ok";

    /** The result of a command that got no response. */
    public static final String TIMEOUT = "TimeoutError";

    /** The result of a connection or datagram that was rejected. */
    public static final String REFUSED = "ConnectionRefusedError";

    /** The time to wait for a response that must arrive, even on an overloaded host. */
    static final double LONG_SECONDS = (double) Await.HANG.toSeconds();

    /** The time to wait for a response that must not arrive. */
    static final double SHORT_SECONDS = 0.4 * FlatNetwork.SLOWNESS;

    private static final String ERROR = "error ";

    private final String name;
    private final Namespace namespace;
    private final Path script;
    private @Nullable Process process;

    FlatHost(String name, Namespace namespace, Path script) {
        this.name = name;
        this.namespace = namespace;
        this.script = script;
    }

    /**
     * A server's greeting.
     *
     * @param id identifies a TCP connection at the client; 0 for a datagram
     * @param server the name of the host that responded
     * @param called the destination address that the server saw
     * @param client the source address that the server saw
     * @param clientPort the source port that the server saw
     */
    public record Greeting(int id, String server, IpAddress called, IpAddress client, int clientPort) {}

    /** Returns the name that this host's servers greet with. */
    public String name() {
        return name;
    }

    public Namespace namespace() {
        return namespace;
    }

    /** Serves TCP and UDP on a port of all addresses: sends a greeting, then echoes. */
    public void serve(int port) {
        succeed("serve", port);
    }

    /** Accepts TCP connections on a port of all addresses, and only greets them. */
    public void listen(int port) {
        succeed("listen", port);
    }

    /** Returns the server's socket of a connection to a port of {@link #listen}. */
    public FlatSocket accepted(Greeting connection) {
        return new FlatSocket(
                this, Integer.parseInt(succeed("accepted", connection.client(), connection.clientPort())));
    }

    /** Opens a TCP connection from one of this host's addresses, and keeps it open. */
    public Greeting connectFrom(IpAddress source, IpAddress to, int port) {
        return greeting(succeed("from", source, to, port, LONG_SECONDS));
    }

    /**
     * Opens and closes one TCP connection from each of some consecutive addresses, and returns the servers' names.
     *
     * @param rate the connections per second, at most
     */
    public List<String> visit(IpAddress firstSource, int count, int rate, IpAddress to, int port) {
        return List.of(succeed("visit", firstSource, count, rate, to, port, LONG_SECONDS)
                .split(" ", -1));
    }

    /** Opens a TCP connection, which must succeed, and keeps it open. */
    public Greeting connect(IpAddress to, int port) {
        return connect(to, port, 0);
    }

    /** Opens a TCP connection from a source port. */
    public Greeting connect(IpAddress to, int port, int sourcePort) {
        return greeting(succeed("open", to, port, LONG_SECONDS, sourcePort));
    }

    /** Opens a TCP connection, and tries again for as long as the kernel has no source port for it. */
    public Greeting connectOncePortIsFree(IpAddress to, int port) {
        var line = new AtomicReference<>("");
        Conditions.await(() -> {
            line.set(exchange("open", to, port, LONG_SECONDS));
            return !(ERROR + "OSError").equals(line.get());
        });
        String response = Objects.requireNonNull(line.get());
        assertFalse(response.startsWith(ERROR), response);
        return greeting(response);
    }

    /** Opens a TCP connection that is expected to be rejected; returns the error, or the greeting. */
    public String rejection(IpAddress to, int port) {
        return result("open", to, port, LONG_SECONDS);
    }

    /** Opens a TCP connection that is expected to time out, and waits only briefly; returns the error or greeting. */
    public String attempt(IpAddress to, int port) {
        return result("open", to, port, SHORT_SECONDS);
    }

    /** Sends bytes on an open connection and reads them back; returns {@link #OK} or the error. */
    public String echo(Greeting connection, int bytes) {
        return result("echo", connection.id(), bytes, LONG_SECONDS);
    }

    /** Closes a connection in order: sends a FIN and waits for the server's. */
    public void finish(Greeting connection) {
        succeed("finish", connection.id());
    }

    /** Waits for a byte that the server sends unasked; returns {@link #OK} or the error. */
    public String hear(Greeting connection) {
        return result("hear", connection.id(), LONG_SECONDS);
    }

    /** As the server of a connection, sends one byte. */
    public void speak(Greeting connection) {
        succeed("speak", connection.clientPort());
    }

    /** As the server of a connection, resets it. */
    public void abort(Greeting connection) {
        succeed("abort", connection.clientPort());
    }

    /** As the server of a connection, sends a FIN. */
    public void hangUp(Greeting connection) {
        succeed("hangup", connection.clientPort());
    }

    /** Resets a connection. */
    public void reset(Greeting connection) {
        succeed("close", connection.id());
    }

    /** Sends a datagram, which must get a response. The response is at least as long as the request. */
    public Greeting datagram(IpAddress to, int port, int bytes) {
        return greeting(succeed("udp", to, port, bytes, LONG_SECONDS));
    }

    /** Sends an echo request, which must get a reply. */
    public void ping(IpAddress to) {
        succeed("ping", to, LONG_SECONDS);
    }

    /** Sends an echo request that is expected to time out; returns {@link #OK} or the error. */
    public String attemptPing(IpAddress to) {
        return result("ping", to, SHORT_SECONDS);
    }

    /**
     * Sends one ARP request or neighbour solicitation and returns the MAC addresses that respond, in ascending order.
     *
     * @param expected the number of responses to wait for; further ones count if they follow shortly
     */
    public List<MacAddress> resolve(IpAddress address, int expected) {
        return Stream.of(succeed("resolve", address, expected, LONG_SECONDS).split(" "))
                .filter(word -> !word.isEmpty())
                .map(MacAddress::parse)
                .toList();
    }

    /** Sends a frame unchanged. */
    public void send(byte[] frame) {
        succeed("send", HexFormat.of().formatHex(frame));
    }

    /** Sends a frame repeatedly, as fast as possible. */
    public void send(byte[] frame, int count) {
        succeed("send", HexFormat.of().formatHex(frame), count);
    }

    /** Returns the MTU that this host uses for a destination. */
    public int pathMtu(IpAddress to) {
        return Integer.parseInt(succeed("mtu", to));
    }

    /** Sends the packets for an address to a node, by a static neighbour entry. */
    public void steer(IpAddress address, int node) {
        String mac = FlatFixture.nodeMac(node).toString();
        namespace.ip("neigh", "replace", address.toString(), "lladdr", mac, "dev", "eth0");
    }

    /** Empties the neighbour table, so that the next packet resolves its destination again. */
    public void forgetNeighbours() {
        namespace.ip("neigh", "flush", "all");
    }

    /** Runs any command of {@code flat_host.py}; returns its output, or the name of its error. */
    public String result(Object... command) {
        String line = exchange(command);
        return line.startsWith(ERROR) ? line.substring(ERROR.length()) : line;
    }

    String succeed(Object... command) {
        String line = exchange(command);
        if (line.startsWith(ERROR)) {
            throw new AssertionError("%s: %s: %s".formatted(name, List.of(command), line));
        }
        return line;
    }

    private static Greeting greeting(String line) {
        String[] words = line.split(" ", -1);
        return new Greeting(
                Integer.parseInt(words[0]),
                words[1],
                IpAddress.parse(words[2]),
                IpAddress.parse(words[3]),
                Integer.parseInt(words[4]));
    }

    private String exchange(Object... command) {
        Path errors = script.resolveSibling(name + ".err");
        try {
            if (process == null) {
                process = new ProcessBuilder(namespace.inside("/usr/bin/python3", script.toString(), name))
                        .redirectError(errors.toFile())
                        .start();
            }
            process.outputWriter()
                    .write(Stream.of(command).map(Object::toString).collect(Collectors.joining(" ", "", "\n")));
            process.outputWriter().flush();
            String line = process.inputReader().readLine();
            if (line == null) {
                throw new AssertionError(name + " has exited: " + Files.readString(errors));
            }
            return line;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        if (process != null) {
            SwitchDirectory.end(process);
        }
        namespace.close();
    }
}
