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

/** The files that a node and its peers know each other by, looked at again and again. */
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
     * Reads the files and looks at them from now on.
     *
     * @param self whose certificate it must be
     * @param clock says whether a certificate is still good
     * @param ends is told now and at each look when the certificate ends
     * @throws IOException naming the file that cannot be used, and why
     */
    static PeerFiles open(PeerSettings settings, NodeId self, Supplier<Instant> clock, Consumer<Instant> ends)
            throws IOException {
        var files = new PeerFiles(settings, self, clock, ends);
        files.said();
        ends.accept(files.notAfter());
        files.watch.start();
        return files;
    }

    /** Peers would refuse it, each in its own log: better said here, before it is used. */
    static void requireNode(ServerIdentity identity, NodeId self, Instant now) throws GeneralSecurityException {
        NodeId named;
        try {
            named = CertifiedName.node(identity.certificate());
        } catch (IllegalArgumentException e) {
            throw new GeneralSecurityException(e.getMessage(), e);
        }
        if (!named.equals(self)) {
            throw new GeneralSecurityException(
                    "the certificate is that of node '%s', this is '%s'".formatted(named, self));
        }
        if (identity.notAfter().isAfter(now)) {
            X509Certificate[] chain = identity.chain().toArray(X509Certificate[]::new);
            String type = identity.key().getAlgorithm();
            identity.trust().checkClientTrusted(chain, type);
            identity.trust().checkServerTrusted(chain, "UNKNOWN");
        }
    }

    /** Looks at the files once. */
    void look() {
        if (identity.look()) {
            said();
            connections.endUntrusted(identity.current().trust(), clock.get());
        }
        ends.accept(notAfter());
    }

    private void said() {
        LOG.info("certificate for peers in use not-after={} tls={}", notAfter(), settings.tls());
        openToAll()
                .forEach(file -> LOG.warn(
                        "everybody on this machine may read {}, which has secrets in it: chmod o-r {}", file, file));
        if (notAfter().isBefore(clock.get())) {
            LOG.error("the certificate for peers has ended: they refuse it until the files have another one");
        }
    }

    /** Returns the files with secrets that everybody on this machine may read. */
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
