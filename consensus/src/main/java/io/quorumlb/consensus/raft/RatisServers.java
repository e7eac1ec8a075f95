package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.log.LogFault;
import io.quorumlb.consensus.wire.UnreadableEntryException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts Ratis servers, and says in one sentence why one does not start. */
final class RatisServers {
    private static final Logger LOG = LoggerFactory.getLogger(RatisServers.class);

    /** A server that shuts itself down at the same moment can wait for itself for ever. */
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(10);

    private static final int BACKLOG = 1;

    private RatisServers() {}

    /**
     * Starts a server.
     *
     * @throws RaftStartException naming directory or port; nothing of the server is left running
     */
    static RaftServer start(
            RaftSettings settings,
            RaftTuning tuning,
            Duration readTimeout,
            RatisStateMachine stateMachine,
            Optional<RaftTls> tls,
            PeersOnly guard)
            throws RaftStartException {
        // Ratis does not clean up well after these two, so they are tried before it starts.
        requireDirectory(settings);
        requirePort(settings);
        Parameters parameters = new Parameters();
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (builder, types) -> guard.customize(builder.intercept(new DurableReplies(stateMachine)), types));
        tls.filter(secured -> secured.stage().spoken())
                .ifPresent(secured -> GrpcConfigKeys.TLS.setConf(parameters, calling(secured)));
        RaftServer server;
        try {
            LogFiles.prepare(settings.directory());
            server = RaftServer.newBuilder()
                    .setServerId(PeerIds.of(settings))
                    .setGroup(group(settings))
                    .setStateMachine(stateMachine)
                    .setProperties(RatisProperties.of(settings, tuning, readTimeout))
                    .setParameters(parameters)
                    .setOption(RaftStorage.StartupOption.RECOVER)
                    .build();
        } catch (IOException | RuntimeException e) {
            throw failure(settings, e);
        }
        try {
            server.start();
            return server;
        } catch (IOException | RuntimeException e) {
            close(server);
            throw failure(settings, e);
        }
    }

    /** Returns how this node calls others; how it is called is up to {@link PeersOnly}. */
    private static GrpcTlsConfig calling(RaftTls tls) {
        return GrpcTlsConfig.newBuilder()
                .setKeyManager(tls.key())
                .setTrustManager(tls.trust())
                .setMutualTls(true)
                .setSslProvider(SslProvider.JDK)
                .build();
    }

    /** Returns the group as a new log has it. */
    static RaftGroup group(RaftSettings settings) {
        if (settings.start() == LogStart.JOIN) {
            // A server that is in no group at all answers no questions until it votes.
            return RaftGroup.valueOf(
                    groupId(settings),
                    RaftPeer.newBuilder()
                            .setId(PeerIds.of(settings))
                            .setAddress(settings.host() + ":" + settings.port())
                            .setStartupRole(RaftPeerRole.LISTENER)
                            .build());
        }
        List<RaftPeer> peers = settings.peers().entrySet().stream()
                .map(peer -> RaftPeer.newBuilder()
                        .setId(
                                peer.getKey().equals(settings.self())
                                        ? PeerIds.of(settings)
                                        : RaftPeerId.valueOf(peer.getKey().value()))
                        .setAddress(peer.getValue())
                        .build())
                .toList();
        return RaftGroup.valueOf(groupId(settings), peers);
    }

    static RaftGroupId groupId(RaftSettings settings) {
        return RaftGroupId.valueOf(settings.groupId());
    }

    /** Closes a server; what it complains of is logged, for nobody can act on it. */
    static void close(RaftServer server) {
        Thread closing = Thread.ofPlatform().name("raft-close").daemon().start(() -> closeNow(server));
        try {
            if (!closing.join(CLOSE_LIMIT)) {
                LOG.warn("the Raft server does not close within {} s: goes on without it", CLOSE_LIMIT.toSeconds());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static void closeNow(RaftServer server) {
        try {
            server.close();
        } catch (IOException e) {
            LOG.warn("the Raft server did not close cleanly", e);
        }
    }

    private static void requireDirectory(RaftSettings settings) throws RaftStartException {
        Path directory = settings.directory();
        Optional<String> trouble = LogDisk.trouble(directory);
        if (trouble.isPresent()) {
            throw new RaftStartException(LogFault.DISK, trouble.get(), new IOException(trouble.get()));
        }
        try {
            StoppedLog.requireStopped(directory);
        } catch (IOException e) {
            throw new RaftStartException(
                    LogFault.OTHER, "the log in %s is in use: %s".formatted(directory, e.getMessage()), e);
        }
    }

    private static void requirePort(RaftSettings settings) throws RaftStartException {
        try (ServerSocket socket = new ServerSocket(settings.port(), BACKLOG, InetAddress.getByName(settings.host()))) {
            LOG.debug("{} is free", socket.getLocalSocketAddress());
        } catch (IOException e) {
            throw portFailure(settings, e);
        }
    }

    private static RaftStartException portFailure(RaftSettings settings, Throwable cause) {
        return new RaftStartException(
                LogFault.OTHER,
                ("Raft cannot listen at %s:%d (%s): stop what uses the port, or configure an address of this machine"
                                + " and a free port")
                        .formatted(settings.host(), settings.port(), cause.getMessage()),
                cause);
    }

    private static RaftStartException failure(RaftSettings settings, Throwable thrown) {
        List<Throwable> causes = Stream.iterate(thrown, cause -> cause != null, Throwable::getCause)
                .toList();
        Optional<Throwable> bind =
                causes.stream().filter(BindException.class::isInstance).findFirst();
        if (bind.isPresent()) {
            return portFailure(settings, bind.get());
        }
        Optional<Throwable> newer = causes.stream()
                .filter(UnreadableEntryException.class::isInstance)
                .findFirst();
        if (newer.isPresent()) {
            return new RaftStartException(
                    LogFault.OTHER,
                    "the log in %s cannot be opened: %s; start a version that knows it"
                            .formatted(settings.directory(), newer.get().getMessage()),
                    thrown);
        }
        // It may have been well a moment ago.
        Optional<String> disk = LogDisk.trouble(settings.directory());
        if (disk.isPresent()) {
            return new RaftStartException(LogFault.DISK, disk.get(), thrown);
        }
        return new RaftStartException(
                LogFault.STORED,
                ("the log in %s cannot be read: %s. Type 'lbnode reset' here and start the node again, then"
                                + " 'lbctl node replace %s' on another one: it gets all from the others")
                        .formatted(settings.directory(), causes.getLast().getMessage(), settings.self()),
                thrown);
    }
}
