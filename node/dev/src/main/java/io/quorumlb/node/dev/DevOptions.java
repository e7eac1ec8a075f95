package io.quorumlb.node.dev;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The options of {@code lbnode dev}.
 *
 * @param ports the ports to listen on
 * @param start the initial configuration
 */
record DevOptions(DevPorts ports, Start start) {
    /** The initial configuration of a cluster. */
    enum Start {
        EXAMPLE,
        EMPTY
    }

    /** A command line that cannot be understood; the message says why. */
    static final class WrongUsage extends Exception {
        private static final long serialVersionUID = 1;

        WrongUsage(String message) {
            super(message);
        }
    }

    /** Reads the arguments after {@code dev}. */
    static DevOptions parse(List<String> arguments) throws WrongUsage {
        Deque<String> left = new ArrayDeque<>(arguments);
        int port = DevPorts.DEFAULT;
        Start start = Start.EXAMPLE;
        while (!left.isEmpty()) {
            String argument = left.pop();
            if (argument.equals("--empty")) {
                start = Start.EMPTY;
            } else if (argument.startsWith("--port=")) {
                port = port(argument.substring("--port=".length()));
            } else if (argument.equals("--port")) {
                if (left.isEmpty()) {
                    throw new WrongUsage("--port needs a number, for example --port 7500");
                }
                port = port(left.pop());
            } else {
                throw new WrongUsage("dev does not know '%s'".formatted(argument));
            }
        }
        return new DevOptions(new DevPorts(port), start);
    }

    private static int port(String text) throws WrongUsage {
        int port = text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
        if (port < DevPorts.MIN || port > DevPorts.MAX) {
            throw new WrongUsage("--port '%s' is not a number in %d..%d: the first of 25 ports in a row"
                    .formatted(text, DevPorts.MIN, DevPorts.MAX));
        }
        return port;
    }
}
