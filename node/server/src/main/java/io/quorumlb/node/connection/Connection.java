package io.quorumlb.node.connection;

import io.grpc.Attributes;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The connection that a gRPC call comes by. */
public final class Connection {
    static final Attributes.Key<Connection> KEY = Attributes.Key.create("connection");

    private final Channel channel;
    private final InetAddress address;

    Connection(Channel channel, InetAddress address) {
        this.channel = channel;
        this.address = address;
    }

    /** Returns the connection of a call; empty if it came another way. */
    public static Optional<Connection> of(Attributes call) {
        return Optional.ofNullable(call.get(KEY));
    }

    /** Ends the connection, with all its calls, after the time, unless what is returned is cancelled before. */
    public Future<?> endIn(Duration time) {
        return channel.eventLoop().schedule(() -> end(channel), time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns where the client is. */
    InetAddress address() {
        return address;
    }

    /** Ends the connection at once, with all its calls. */
    void end() {
        end(channel);
    }

    /** Ends a connection at once; closed in the usual way, gRPC would wait for what its client does not take. */
    static void end(Channel channel) {
        channel.eventLoop().execute(() -> channel.unsafe().close(channel.newPromise()));
    }
}
