package io.quorumlb.node.connection;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.util.List;

/**
 * A server channel that enforces its port's connection limits. Excess connections are closed before any state is
 * allocated for them.
 */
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
