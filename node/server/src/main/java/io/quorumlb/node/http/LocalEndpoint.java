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

/** A unix socket that speaks HTTP/1.1, for users of this machine whom its permissions let in. */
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
     * Opens the socket, in place of one that nobody listens on any more. Only its owner and its group may open it.
     *
     * @param socket its path; its folder is made if only that is missing
     * @param group who may open it; if the machine has no such group it stays that of the process
     * @param answers called for each request, on its own thread; may block
     * @throws IOException saying in one sentence why it cannot be opened
     */
    public static LocalEndpoint start(Path socket, String group, Function<Request, Answer> answers, HttpLimits limits)
            throws IOException {
        requireFree(socket);
        var endpoint = new LocalEndpoint(socket);
        try {
            endpoint.open(group, answers, limits);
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
            throw new IOException("%s is no socket: it is left as it is".formatted(socket));
        }
        try (var _ = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            throw new IOException("another process listens on %s".formatted(socket));
        } catch (SocketException _) {
            // Its process has ended without taking it away.
        }
    }

    private void open(String group, Function<Request, Answer> answers, HttpLimits limits) throws IOException {
        Path folder = Optional.ofNullable(socket.getParent())
                .orElseThrow(() -> new IOException("%s is in no folder".formatted(socket)));
        if (!Files.exists(folder)) {
            Files.createDirectory(folder);
        }
        // Under another name until nobody else can open it.
        Path made = socket.resolveSibling(socket.getFileName() + ".new");
        Files.deleteIfExists(made);
        ChannelFuture opened =
                serving(answers, limits).bind(UnixDomainSocketAddress.of(made)).awaitUninterruptibly();
        if (!opened.isSuccess()) {
            throw new IOException(
                    "%s cannot be made: %s".formatted(made, opened.cause().getMessage()), opened.cause());
        }
        port = Optional.of(opened.channel());
        Files.setPosixFilePermissions(made, PosixFilePermissions.fromString(PERMISSIONS));
        give(made, group);
        Files.move(made, socket, StandardCopyOption.ATOMIC_MOVE);
        file = fileKey();
    }

    private static void give(Path made, String group) throws IOException {
        try {
            GroupPrincipal principal =
                    made.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByGroupName(group);
            Files.getFileAttributeView(made, PosixFileAttributeView.class).setGroup(principal);
        } catch (UserPrincipalNotFoundException _) {
            // Then it is for the owner, and for whoever is in the process's own group.
        }
    }

    private ServerBootstrap serving(Function<Request, Answer> answers, HttpLimits limits) {
        return loops.servingLocally()
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        if (connections.size() >= CONNECTIONS_MAX) {
                            var _ = connection.close();
                            return;
                        }
                        connections.add(connection);
                        HttpEndpoint.speak(connection.pipeline(), new HttpConnection(answers, threads, limits));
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

    /** Closes the socket and takes it away, unless another one stands there by now. */
    @Override
    public void close() {
        port.ifPresent(open -> open.close().awaitUninterruptibly());
        if (file.isPresent() && file.equals(fileKey())) {
            try {
                Files.deleteIfExists(socket);
            } catch (IOException _) {
                // Whoever opens it next finds nobody there.
            }
        }
        connections.close().awaitUninterruptibly();
        loops.close();
        threads.shutdownNow();
    }
}
