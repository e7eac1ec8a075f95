package io.quorumlb.ovs.testbed;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;

/** A client behind the router that keeps TCP connections or UDP flows open to the first VIP of a family. */
public final class PersistentClient implements AutoCloseable {
    private final DualStackLab lab;
    private final String script;
    private final Process process;
    private final PrintWriter orders;
    private final BufferedReader answers;

    /** Starts it; it has no connection yet. */
    public PersistentClient(DualStackLab lab, IpFamily family, Protocol protocol, int port) throws IOException {
        this.lab = lab;
        script = "lasting_" + protocol.name().toLowerCase(Locale.ROOT);
        process = lab.start(
                lab.router(),
                script,
                DualStackFixture.vip(family, 1),
                port,
                DualStackFixture.address(family, DualStackLab.CLIENT_NETWORK, 1));
        orders = new PrintWriter(process.outputWriter(), true);
        answers = process.inputReader();
    }

    /** Has all talk and opens more; returns how many broke or moved, and who serves the new ones. */
    public String open(int more) throws IOException {
        return order(Integer.toString(more));
    }

    /** Has it lose its power, and open as many from the same ports: the members know the old ones still. Returns what {@link #open} does. */
    public String reopen() throws IOException {
        return order("anew");
    }

    private String order(String what) throws IOException {
        orders.println(what);
        String answer = answers.readLine();
        return answer == null ? "ended: " + lab.complaints(script) : answer;
    }

    @Override
    public void close() {
        process.destroy();
    }
}
