package io.quorumlb.node.connection;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.util.List;

/** Accepts only connections that its port has room for; others are closed before anything is kept for them. */
final class CountedServerChannel extends NioServerSocketChannel {
    private final OpenConnections connections;

    CountedServerChannel(OpenConnections connections) {
        this.connections = connections;
    }

    @Override
    protected int doReadMessages(List<Object> accepted) throws Exception {
        int before = accepted.size();
        int read = super.doReadMessages(accepted);
        if (accepted.size() > before
                && accepted.getLast() instanceof Channel connection
                && !connections.admit(connection)) {
            accepted.removeLast();
            connection.unsafe().closeForcibly();
        }
        return read;
    }
}
