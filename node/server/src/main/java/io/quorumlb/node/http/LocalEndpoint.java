package io.quorumlb.node.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.quorumlb.node.connection.EventLoops;
import java.io.IOException;
import java.net.SocketException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** An HTTP/1.1 server on a unix socket, protected by the socket's file permissions. */
public final class LocalEndpoint implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 64;
    private static final String PERMISSIONS = "rw-rw----";

    private final Path socket;
    private final EventLoops loops = new EventLoops("local-io-", 1);
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(
            Thread.ofPlatform().daemon().name("local-", 0).factory());
    private Optional<Channel> port = Optional.empty();
    private Optional<Object> file = Optional.empty();

    private LocalEndpoint(Path socket) {
        this.socket = socket;
    }

    /**
     * Opens the socket, replacing a stale one. Only its owner and its group may connect.
     *
     * @param socket the socket path; its directory is created if only that is missing
     * @param group the group that may connect; if it does not exist, the process's group is kept
     * @param handler handles each request on its own thread; may block
     * @throws IOException if the socket cannot be opened
     */
    public static LocalEndpoint start(Path socket, String group, Function<Request, Response> handler, HttpLimits limits)
            throws IOException {
        requireFree(socket);
        var endpoint = new LocalEndpoint(socket);
        try {
            endpoint.open(group, handler, limits);
            return endpoint;
        } catch (IOException e) {
            endpoint.close();
            throw e;
        }
    }

    private static void requireFree(Path socket) throws IOException {
        if (!Files.exists(socket, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (!Files.readAttributes(socket, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .isOther()) {
            throw new IOException("%s is not a socket and was left unchanged".formatted(socket));
        }
        try (var _ = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            throw new IOException("another process is listening on %s".formatted(socket));
        } catch (SocketException _) {
            // A stale socket of a process that has exited.
        }
    }

    private void open(String group, Function<Request, Response> handler, HttpLimits limits) throws IOException {
        Path directory = Optional.ofNullable(socket.getParent())
                .orElseThrow(() -> new IOException("%s has no parent directory".formatted(socket)));
        if (!Files.exists(directory)) {
            Files.createDirectory(directory);
        }
        // Bind under a temporary name until the permissions are restricted.
        Path temporary = socket.resolveSibling(socket.getFileName() + ".new");
        Files.deleteIfExists(temporary);
        ChannelFuture opened = bootstrap(handler, limits)
                .bind(UnixDomainSocketAddress.of(temporary))
                .awaitUninterruptibly();
        if (!opened.isSuccess()) {
            throw new IOException(
                    "cannot create %s: %s".formatted(temporary, opened.cause().getMessage()), opened.cause());
        }
        port = Optional.of(opened.channel());
        Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString(PERMISSIONS));
        setGroup(temporary, group);
        Files.move(temporary, socket, StandardCopyOption.ATOMIC_MOVE);
        file = fileKey();
    }

    private static void setGroup(Path temporary, String group) throws IOException {
        try {
            GroupPrincipal principal =
                    temporary.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByGroupName(group);
            Files.getFileAttributeView(temporary, PosixFileAttributeView.class).setGroup(principal);
        } catch (UserPrincipalNotFoundException _) {
            // The socket keeps the process's group.
        }
    }

    private ServerBootstrap bootstrap(Function<Request, Response> handler, HttpLimits limits) {
        return loops.unixSocketBootstrap()
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        if (connections.size() >= CONNECTIONS_MAX) {
                            var _ = connection.close();
                            return;
                        }
                        connections.add(connection);
                        HttpEndpoint.addHttpHandlers(
                                connection.pipeline(), new HttpConnection(handler, threads, limits));
                    }
                });
    }

    private Optional<Object> fileKey() {
        try {
            return Optional.ofNullable(
                    Files.readAttributes(socket, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                            .fileKey());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Closes the socket and deletes it, unless another process has replaced it. */
    @Override
    public void close() {
        port.ifPresent(open -> open.close().awaitUninterruptibly());
        if (file.isPresent() && file.equals(fileKey())) {
            try {
                Files.deleteIfExists(socket);
            } catch (IOException _) {
                // A stale socket only refuses connections.
            }
        }
        connections.close().awaitUninterruptibly();
        loops.close();
        threads.shutdownNow();
    }
}
