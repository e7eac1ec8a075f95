package io.quorumlb.ovs.ovsdb;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.quorumlb.ovs.flow.SwitchDatabase;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Handles one OVSDB connection: requests a monitor, caches the rows and exchanges echoes (RFC 7047, 4.1). Notifies the
 * watcher at most once per {@link #DEBOUNCE}, however often the rows change.
 */
final class DatabaseHandler extends SimpleChannelInboundHandler<ByteBuf> {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final Duration DEBOUNCE = Duration.ofMillis(20);
    private static final String DATABASE = "Open_vSwitch";
    private static final String MONITOR = "monitor";
    private static final String ECHO = "echo";

    private final String bridge;
    private final Duration echoTimeout;
    private final DatabaseWatcher watcher;
    private final RowCache rows = new RowCache();
    private Optional<SwitchDatabase> lastPublished = Optional.empty();
    private String failure = "";
    private long lastReceivedNanos = System.nanoTime();
    private boolean monitoring;
    private boolean publishScheduled;

    /**
     * Creates the handler for one connection.
     *
     * @param bridge name of the bridge to monitor
     * @param echoTimeout time without any message, despite echo requests, after which the connection is closed
     * @param watcher receives the updates
     */
    DatabaseHandler(String bridge, Duration echoTimeout, DatabaseWatcher watcher) {
        this.bridge = bridge;
        this.echoTimeout = echoTimeout;
        this.watcher = watcher;
    }

    /** Returns the reason why this side closed the connection; empty if it is open or the database closed it. */
    String failure() {
        return failure;
    }

    /** Returns whether the initial rows have arrived. */
    boolean monitoring() {
        return monitoring;
    }

    @Override
    public void channelActive(ChannelHandlerContext active) {
        ObjectNode request = JSON.createObjectNode();
        request.put("id", MONITOR).put("method", MONITOR);
        request.putArray("params").add(DATABASE).addNull().add(RowCache.monitorRequest());
        send(active, request);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext from, ByteBuf json) throws IOException {
        if (!failure.isEmpty()) {
            // The decoder still delivers the messages that followed the invalid one in the same read.
            return;
        }
        lastReceivedNanos = System.nanoTime();
        JsonNode message;
        try (var in = new ByteBufInputStream(json)) {
            message = JSON.readTree(in);
        }
        String method = message.path("method").asString("");
        if (method.equals(ECHO)) {
            ObjectNode reply = JSON.createObjectNode();
            reply.set("id", message.path("id"));
            reply.set("result", message.path("params"));
            reply.putNull("error");
            send(from, reply);
        } else if (method.equals("update") && monitoring) {
            rows.update(message.path("params").path(1));
            schedulePublish(from);
        } else if (method.isEmpty() && message.path("id").asString("").equals(MONITOR) && !monitoring) {
            onMonitorReply(from, message);
        } else if (method.isEmpty() && !message.path("id").asString("").equals(ECHO)) {
            throw new MalformedDatabaseException("unexpected response from the database");
        }
    }

    private void onMonitorReply(ChannelHandlerContext from, JsonNode reply) {
        JsonNode error = reply.path("error");
        if (!error.isNull() && !error.isMissingNode()) {
            throw new MalformedDatabaseException("the database rejected the monitor request: " + error);
        }
        rows.update(reply.path("result"));
        monitoring = true;
        schedulePublish(from);
    }

    private void schedulePublish(ChannelHandlerContext from) {
        if (!publishScheduled) {
            publishScheduled = true;
            var _ = from.executor().schedule(() -> publish(from), DEBOUNCE.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void publish(ChannelHandlerContext from) {
        publishScheduled = false;
        if (!failure.isEmpty()) {
            return;
        }
        try {
            SwitchDatabase now = rows.view(bridge);
            if (!lastPublished.equals(Optional.of(now))) {
                lastPublished = Optional.of(now);
                watcher.onUpdate().accept(now);
            }
        } catch (MalformedDatabaseException malformed) {
            end(from, String.valueOf(malformed.getMessage()));
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext idle, Object event) {
        if (event instanceof IdleStateEvent) {
            if (System.nanoTime() - lastReceivedNanos >= echoTimeout.toNanos()) {
                end(idle, "no response from the database for " + echoTimeout.toMillis() + " ms");
            } else {
                ObjectNode request = JSON.createObjectNode();
                request.put("id", ECHO).put("method", ECHO);
                request.putArray("params");
                send(idle, request);
            }
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext failed, Throwable cause) {
        Throwable reason = cause.getCause() instanceof MalformedDatabaseException inner ? inner : cause;
        end(
                failed,
                reason instanceof MalformedDatabaseException
                        ? String.valueOf(reason.getMessage())
                        : "invalid JSON-RPC on the socket: " + reason.getMessage());
    }

    private void end(ChannelHandlerContext context, String reason) {
        if (failure.isEmpty()) {
            failure = reason;
        }
        var _ = context.close();
    }

    private void send(ChannelHandlerContext to, ObjectNode message) {
        if (!to.channel().isWritable()) {
            end(to, "the database does not read its socket");
            return;
        }
        ByteBuf out = to.alloc().buffer();
        try (OutputStream stream = new ByteBufOutputStream(out)) {
            JSON.writeValue(stream, message);
        } catch (IOException impossible) {
            throw new MalformedDatabaseException("cannot serialise a message: " + impossible.getMessage());
        }
        var _ = to.writeAndFlush(out);
    }
}
