package io.quorumlb.ovs.testbed;

import java.util.Optional;

/** One end of a TCP connection in a {@link FlatHost}. */
public record FlatSocket(FlatHost host, int id) {
    /** Sends bytes to the other end, which reads them; returns {@link FlatHost#OK} or its error. */
    public String transferTo(FlatSocket other, int bytes) {
        host.succeed("write", id, bytes);
        return other.read(bytes);
    }

    /** Sends a byte that may not arrive, and waits only briefly. Returns true if it has arrived and is acknowledged. */
    public boolean attemptTransferTo(FlatSocket other) {
        host.succeed("write", id, 1);
        return other.host.result("read", other.id, 1, FlatHost.SHORT_SECONDS).equals(FlatHost.OK)
                && host.result("acked", id, FlatHost.SHORT_SECONDS).equals(FlatHost.OK);
    }

    /** Waits for bytes; returns {@link FlatHost#OK} or the error. */
    public String read(int bytes) {
        return host.result("read", id, bytes, FlatHost.LONG_SECONDS);
    }

    /** Waits until the other end has acknowledged everything, after which neither sends a packet by itself. */
    public void awaitAcknowledged() {
        host.succeed("acked", id, FlatHost.LONG_SECONDS);
    }

    /** Returns the negotiated TCP options as bits; empty after a retransmission, which may have changed them. */
    public Optional<String> options() {
        String[] words = host.succeed("options", id).split(" ", -1);
        return Optional.of(words[0]).filter(_ -> words[1].equals("0"));
    }

    /** Sends a FIN, and keeps receiving. */
    public void shutDown() {
        host.succeed("shut", id);
    }

    /** Sends a FIN, and leaves the socket to the kernel. */
    public void close() {
        host.succeed("release", id);
    }

    public void reset() {
        host.succeed("close", id);
    }

    /** Deletes the socket without a packet, as a reboot or a lost reset does. */
    public void vanish() {
        host.succeed("vanish", id);
    }

    /** Loses all packets to this socket, after they have passed the nodes. */
    public void startLosing() {
        host.succeed("deafen", id);
    }

    /** Returns the number of packets that the socket has discarded so far. */
    public int lost() {
        return Integer.parseInt(host.result("drops", id));
    }

    public void stopLosing() {
        host.succeed("undeafen", id);
    }

    /** Sends a segment that the socket knows nothing about, like a delayed one of an earlier connection. */
    public void sendStray(int flags, int sequence) {
        host.succeed("stray", id, flags, sequence);
    }
}
