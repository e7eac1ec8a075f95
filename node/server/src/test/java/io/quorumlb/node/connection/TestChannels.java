package io.quorumlb.node.connection;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import java.net.SocketAddress;

/**
 * gRPC channels for tests that play a client. Such a client may abandon a stream, whose unread messages gRPC never
 * releases, so its buffers are left to the garbage collector. Leak detection still covers the node's side.
 */
public final class TestChannels {
    private static final ByteBufAllocator UNTRACKED = new UnpooledByteBufAllocator(
            /* preferDirect= */ false, /* disableLeakDetector= */ true, /* tryNoCleaner= */ false);

    private TestChannels() {}

    /** Returns the builder of a plain-text channel. */
    public static NettyChannelBuilder to(SocketAddress address) {
        return to(address, InsecureChannelCredentials.create());
    }

    /** Returns the builder of a channel with the given credentials. */
    public static NettyChannelBuilder to(SocketAddress address, ChannelCredentials credentials) {
        return NettyChannelBuilder.forAddress(address, credentials).withOption(ChannelOption.ALLOCATOR, UNTRACKED);
    }
}
