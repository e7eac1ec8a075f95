package io.quorumlb.node.access;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerTls;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The certificate, key and CAs for mutual TLS between nodes, reloaded when the files change. */
final class PeerFiles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerFiles.class);

    private final PeerSettings settings;
    private final Supplier<Instant> clock;
    private final Consumer<Instant> ends;
    private final IdentityFiles identity;
    private final TrustedConnections connections = new TrustedConnections();
    private final FileWatch watch = FileWatch.of("peer-files", this::look);

    private PeerFiles(PeerSettings settings, NodeId self, Supplier<Instant> clock, Consumer<Instant> ends)
            throws IOException {
        this.settings = settings;
        this.clock = clock;
        this.ends = ends;
        identity = new IdentityFiles(
                new IdentityFiles.Places(settings.certificate(), settings.key(), settings.ca(), "ca"),
                found -> requireNode(found, self, clock.get()),
                clock);
    }

    /**
     * Reads the files and starts polling them.
     *
     * @param self the node that the certificate must name
     * @param clock used to check the certificate's expiry
     * @param ends receives the certificate's expiry, now and after each poll
     * @throws IOException if a file cannot be used; names the file and the reason
     */
    static PeerFiles open(PeerSettings settings, NodeId self, Supplier<Instant> clock, Consumer<Instant> ends)
            throws IOException {
        var files = new PeerFiles(settings, self, clock, ends);
        files.said();
        ends.accept(files.notAfter());
        files.watch.start();
        return files;
    }

    /**
     * Checks the certificate as a peer would, so that the error appears on this node and before the certificate is
     * used.
     */
    static void requireNode(ServerIdentity identity, NodeId self, Instant now) throws GeneralSecurityException {
        NodeId named;
        try {
            named = CertifiedName.node(identity.certificate());
        } catch (IllegalArgumentException e) {
            throw new GeneralSecurityException(e.getMessage(), e);
        }
        if (!named.equals(self)) {
            throw new GeneralSecurityException(
                    "the certificate is for node '%s', but this is node '%s'".formatted(named, self));
        }
        if (identity.notAfter().isAfter(now)) {
            X509Certificate[] chain = identity.chain().toArray(X509Certificate[]::new);
            String type = identity.key().getAlgorithm();
            identity.trust().checkClientTrusted(chain, type);
            identity.trust().checkServerTrusted(chain, "UNKNOWN");
        }
    }

    /** Polls the files once. */
    void look() {
        if (identity.look()) {
            said();
            connections.endUntrusted(identity.current().trust(), clock.get());
        }
        ends.accept(notAfter());
    }

    private void said() {
        LOG.info("peer certificate in use not-after={} tls={}", notAfter(), settings.tls());
        openToAll().forEach(file -> LOG.warn("{} contains secrets and is world-readable: chmod o-r {}", file, file));
        if (notAfter().isBefore(clock.get())) {
            LOG.error("the peer certificate has expired: other nodes will reject it until it is replaced");
        }
    }

    /** Returns the secret files that are world-readable. */
    List<Path> openToAll() {
        return WatchedFiles.openToAll(List.of(settings.key()));
    }

    PeerTls tls() {
        return settings.tls();
    }

    CurrentKey key() {
        return identity.key();
    }

    TrustedConnections connections() {
        return connections;
    }

    ServerIdentity current() {
        return identity.current();
    }

    Instant notAfter() {
        return identity.current().notAfter();
    }

    @Override
    public void close() {
        watch.close();
    }
}
