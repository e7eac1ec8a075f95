package io.quorumlb.ovs.testbed;

/** One end of a TCP connection in a {@link FlatHost}. */
public record FlatSocket(FlatHost host, int id) {
    /** Sends bytes to the other end, which reads them; returns {@link FlatHost#OK} or its error. */
    public String transferTo(FlatSocket other, int bytes) {
        host.succeed("write", id, bytes);
        return other.read(bytes);
    }

    /** Waits for bytes; returns {@link FlatHost#OK} or the error. */
    public String read(int bytes) {
        return host.result("read", id, bytes, FlatHost.LONG_SECONDS);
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
