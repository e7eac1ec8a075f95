package io.quorumlb.ovs.testbed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.IpFamily;
import io.quorumlb.testing.Namespace;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The echo servers or a client of {@link TwoNodes}. The scripts describe their commands. */
public final class EchoProcess implements AutoCloseable {
    private final Process process;
    private final PrintWriter commands;

    private EchoProcess(Namespace namespace, Path directory, String script, List<String> arguments) throws IOException {
        Path file = directory.resolve(script);
        try (InputStream resource = EchoProcess.class.getResourceAsStream("/testbed/" + script)) {
            Files.copy(Objects.requireNonNull(resource), file, StandardCopyOption.REPLACE_EXISTING);
        }
        var command = new ArrayList<>(List.of("python3", file.toString()));
        command.addAll(arguments);
        var builder = new ProcessBuilder(namespace.inside(command.toArray(String[]::new)));
        if (PrivateSwitch.onKernel()) {
            // A UDP reply can overtake its flow's copy while that waits for an upcall.
            builder.environment().put("FIRST_REPLY_MAY_BE_LOST", "1");
        }
        process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
        commands = new PrintWriter(process.outputWriter(), true);
    }

    /** Starts {@code echo.py} on port 8080 of both members. */
    public static EchoProcess members(TwoNodes lab, Path directory) throws IOException {
        return members(lab, directory, 8080);
    }

    /** Starts {@code echo.py} on a port of both members. */
    public static EchoProcess members(TwoNodes lab, Path directory, int port) throws IOException {
        var arguments = new ArrayList<>(List.of(Integer.toString(port)));
        for (IpFamily family : IpFamily.values()) {
            TwoNodes.BOTH.forEach(
                    member -> arguments.add(TwoNodes.member(family, member).toString()));
        }
        var members = new EchoProcess(lab.host(), directory, "echo.py", arguments);
        assertEquals("ready", members.process.inputReader().readLine());
        return members;
    }

    /** Starts {@code talk.py}, a client whose connections stay open. */
    public static EchoProcess client(TwoNodes lab, Path directory) throws IOException {
        List<String> addresses = new ArrayList<>();
        for (IpFamily family : IpFamily.values()) {
            addresses.add(DualStackFixture.address(family, DualStackLab.CLIENT_NETWORK, 1)
                    .toString());
        }
        return new EchoProcess(lab.client(), directory, "talk.py", addresses);
    }

    /** Runs a command of the client, and returns the number of connections on which it failed. */
    public int does(String command, Object... arguments) throws IOException {
        commands.println(command.formatted(arguments));
        return Integer.parseInt(process.inputReader().readLine());
    }

    /** Makes the members send on all their TCP connections. */
    public void push() {
        commands.println();
    }

    @Override
    public void close() {
        process.destroy();
    }
}
