package io.quorumlb.node.dev;

import io.quorumlb.node.cli.DevMode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * The loopback ports of a dev cluster. Each node has a block of ten; by default the first node uses the standard ports.
 *
 * @param first the gRPC port of the first node
 */
record DevPorts(int first) {

    static final int NODES = 3;

    private static final int PER_NODE = 10;
    private static final int ATTEMPTS = 100;
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    private int of(int node) {
        return first + PER_NODE * (node - 1);
    }

    /** Returns a node's gRPC port. Nodes are counted from 1. */
    int api(int node) {
        return of(node);
    }

    /** Returns a node's peer port. */
    int peer(int node) {
        return of(node) + 2;
    }

    /** Returns a node's HTTP API port, used by lbctl and browsers. */
    int json(int node) {
        return of(node) + 3;
    }

    /** Returns a node's metrics and health port. */
    int http(int node) {
        return of(node) + 4;
    }

    /** Returns the first port that is already in use. */
    OptionalInt firstInUse() {
        return IntStream.rangeClosed(1, NODES)
                .flatMap(node -> IntStream.of(api(node), peer(node), json(node), http(node)))
                .filter(port -> !isFree(port))
                .findFirst();
    }

    /** Returns the first port of the next free range nearby, if there is one. */
    OptionalInt nextFreeRange() {
        return IntStream.rangeClosed(1, ATTEMPTS)
                .map(step -> first + step * NODES * PER_NODE)
                .filter(port -> port <= DevMode.Options.PORT_MAX
                        && new DevPorts(port).firstInUse().isEmpty())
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
