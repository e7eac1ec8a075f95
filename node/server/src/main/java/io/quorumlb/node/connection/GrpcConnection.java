package io.quorumlb.node.connection;

import io.grpc.Attributes;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The connection of a gRPC call. */
public final class GrpcConnection {
    static final Attributes.Key<GrpcConnection> KEY = Attributes.Key.create("connection");

    private final Channel channel;
    private final InetAddress address;

    GrpcConnection(Channel channel, InetAddress address) {
        this.channel = channel;
        this.address = address;
    }

    /** Returns a call's connection; empty if the call did not arrive over gRPC. */
    public static Optional<GrpcConnection> of(Attributes call) {
        return Optional.ofNullable(call.get(KEY));
    }

    /** Closes the connection and all its calls after the delay, unless the returned future is cancelled first. */
    public Future<?> closeAfter(Duration time) {
        return channel.eventLoop().schedule(() -> close(channel), time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns the client's address. */
    InetAddress address() {
        return address;
    }

    /** Closes the connection and all its calls immediately. */
    void close() {
        close(channel);
    }

    /** Closes a channel immediately. A graceful close would wait for the client to read pending data. */
    static void close(Channel channel) {
        channel.eventLoop().execute(() -> channel.unsafe().close(channel.newPromise()));
    }
}
