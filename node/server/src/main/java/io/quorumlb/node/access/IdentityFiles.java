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
 * The files with a node's certificate, its key and the authorities that it trusts. New content is used for handshakes from then
 * on, and content that cannot be used leaves what was before. One thread at a time looks.
 */
final class IdentityFiles {
    private static final Logger LOG = LoggerFactory.getLogger(IdentityFiles.class);

    private final Places places;
    private final Check check;
    private final Supplier<Instant> clock;
    private final WatchedFiles files;
    private final CurrentKey key;

    /**
     * Where the files are.
     *
     * @param certificate the node's own, PEM, its chain behind it
     * @param key of the certificate, PEM (PKCS #8)
     * @param authorities certificates that sign those of others, PEM
     * @param authoritiesField what the configuration calls the last one
     */
    record Places(Path certificate, Path key, Path authorities, String authoritiesField) {}

    /** What a certificate must be fit for. */
    interface Check {
        /** Throws, saying what is wrong, if it is not. */
        void of(ServerIdentity identity) throws GeneralSecurityException;
    }

    /**
     * Reads the files.
     *
     * @param clock says whether a new certificate is still good
     * @throws IOException naming the file that cannot be used, and why
     */
    IdentityFiles(Places places, Check check, Supplier<Instant> clock) throws IOException {
        this.places = places;
        this.check = check;
        this.clock = clock;
        files = new WatchedFiles(List.of(places.certificate(), places.key(), places.authorities()));
        key = new CurrentKey(read());
    }

    /** Returns what hands the node's key to handshakes. */
    CurrentKey key() {
        return key;
    }

    /** Returns what the files had when they were good last. */
    ServerIdentity current() {
        return key.current();
    }

    /** Looks at the files once; returns true if they have something new that is used from now on. */
    boolean look() {
        if (!files.changed()) {
            return false;
        }
        try {
            ServerIdentity next = read();
            if (next.notAfter().isBefore(clock.get())) {
                throw new IOException(
                        "certificate %s: it has ended at %s".formatted(places.certificate(), next.notAfter()));
            }
            key.become(next);
            return true;
        } catch (IOException e) {
            LOG.error("new certificate files are not used, those from before stay: {}", e.getMessage());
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

    /** What reads a file's content. */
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
