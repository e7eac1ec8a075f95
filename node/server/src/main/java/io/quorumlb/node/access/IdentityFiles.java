package io.quorumlb.node.access;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads and reloads a node's certificate, key and trusted CAs. New content applies to new handshakes; invalid content
 * leaves the previous identity in use. Only one thread may poll at a time.
 */
final class IdentityFiles {
    private static final Logger LOG = LoggerFactory.getLogger(IdentityFiles.class);

    private final Places places;
    private final Check check;
    private final Supplier<Instant> clock;
    private final WatchedFiles files;
    private final CurrentKey key;

    /**
     * The paths of the files.
     *
     * @param certificate the node's certificate followed by its chain, PEM
     * @param key the private key, PEM
     * @param authorities the trusted CAs, PEM
     * @param authoritiesField the configuration field of the CA file, for messages
     */
    record Places(Path certificate, Path key, Path authorities, String authoritiesField) {}

    /** An additional requirement on the identity. */
    interface Check {
        /** Throws if the identity does not meet the requirement. */
        void of(ServerIdentity identity) throws GeneralSecurityException;
    }

    /**
     * Reads the files.
     *
     * @param clock used to reject a new certificate that has expired
     * @throws IOException if a file cannot be used; names the file and the reason
     */
    IdentityFiles(Places places, Check check, Supplier<Instant> clock) throws IOException {
        this.places = places;
        this.check = check;
        this.clock = clock;
        files = new WatchedFiles(List.of(places.certificate(), places.key(), places.authorities()));
        key = new CurrentKey(read());
    }

    /** Returns the key manager. */
    CurrentKey key() {
        return key;
    }

    /** Returns the last valid identity. */
    ServerIdentity current() {
        return key.current();
    }

    /** Polls the files once. Returns true if a new identity is now in use. */
    boolean look() {
        if (!files.changed()) {
            return false;
        }
        try {
            ServerIdentity next = read();
            if (next.notAfter().isBefore(clock.get())) {
                throw new IOException("certificate %s: expired at %s".formatted(places.certificate(), next.notAfter()));
            }
            key.become(next);
            return true;
        } catch (IOException e) {
            LOG.error("ignoring the new certificate files and keeping the previous ones: {}", e.getMessage());
            return false;
        }
    }

    private ServerIdentity read() throws IOException {
        List<byte[]> contents = files.read();
        try {
            ServerIdentity identity = ServerIdentity.of(
                    read("certificate", places.certificate(), contents.getFirst(), Pem::certificates),
                    read("key", places.key(), contents.get(1), Pem::key),
                    read(places.authoritiesField(), places.authorities(), contents.get(2), Pem::certificates));
            check.of(identity);
            return identity;
        } catch (GeneralSecurityException e) {
            throw new IOException("%s and %s: %s".formatted(places.certificate(), places.key(), e.getMessage()), e);
        }
    }

    /** Parses a file's content. */
    private interface Form<T> {
        T of(byte[] content) throws GeneralSecurityException;
    }

    private static <T> T read(String field, Path file, byte[] content, Form<T> form) throws IOException {
        try {
            return form.of(content);
        } catch (GeneralSecurityException e) {
            throw new IOException("%s %s: %s".formatted(field, file, e.getMessage()), e);
        }
    }
}
