package io.quorumlb.node.dev;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * Where the nodes of a cluster listen on loopback: each has ten ports, the first node those that a node has anywhere.
 *
 * @param first the API of the first node
 */
record DevPorts(int first) {
    static final int DEFAULT = 7_400;
    static final int MIN = 1_024;
    static final int MAX = 65_500;
    static final int NODES = 3;

    private static final int PER_NODE = 10;
    private static final int ATTEMPTS = 100;
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    private int of(int node) {
        return first + PER_NODE * (node - 1);
    }

    /** Returns the port for gRPC of a node, counted from 1. */
    int api(int node) {
        return of(node);
    }

    /** Returns the port on which it hears the others. */
    int peer(int node) {
        return of(node) + 2;
    }

    /** Returns the port for JSON, lbctl and browsers. */
    int json(int node) {
        return of(node) + 3;
    }

    /** Returns the port for metrics and health. */
    int http(int node) {
        return of(node) + 4;
    }

    /** Returns the first port that somebody else has. */
    OptionalInt taken() {
        return IntStream.rangeClosed(1, NODES)
                .flatMap(node -> IntStream.of(api(node), peer(node), json(node), http(node)))
                .filter(port -> !isFree(port))
                .findFirst();
    }

    /** Returns the next ones that are free, if there are any near. */
    OptionalInt free() {
        return IntStream.rangeClosed(1, ATTEMPTS)
                .map(step -> first + step * NODES * PER_NODE)
                .filter(port -> port <= MAX && new DevPorts(port).taken().isEmpty())
                .findFirst();
    }

    private static boolean isFree(int port) {
        try (var socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(LOOPBACK, port));
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
