package io.quorumlb.node.tls;

import io.quorumlb.text.Pem;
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
public final class IdentityFiles {
    private static final Logger LOG = LoggerFactory.getLogger(IdentityFiles.class);

    private final Locations locations;
    private final Check check;
    private final Supplier<Instant> clock;
    private final WatchedFiles files;
    private final ReloadingKeyManager key;

    /**
     * The paths of the files.
     *
     * @param certificate the node's certificate followed by its chain, PEM
     * @param key the private key, PEM
     * @param ca the trusted CAs, PEM
     * @param caField the configuration field of the CA file, for messages
     */
    public record Locations(Path certificate, Path key, Path ca, String caField) {}

    /** An additional requirement on the identity. */
    public interface Check {
        /** Throws if the identity does not meet the requirement. */
        void of(ServerIdentity identity) throws GeneralSecurityException;
    }

    /**
     * Reads the files.
     *
     * @param clock used to reject a new certificate that has expired
     * @throws IOException if a file cannot be used; names the file and the reason
     */
    public IdentityFiles(Locations locations, Check check, Supplier<Instant> clock) throws IOException {
        this.locations = locations;
        this.check = check;
        this.clock = clock;
        files = new WatchedFiles(List.of(locations.certificate(), locations.key(), locations.ca()));
        key = new ReloadingKeyManager(read());
    }

    /** Returns the key manager. */
    public ReloadingKeyManager key() {
        return key;
    }

    /** Returns the last valid identity. */
    public ServerIdentity current() {
        return key.current();
    }

    /** Polls the files once. Returns true if a new identity is now in use. */
    public boolean poll() {
        if (!files.changed()) {
            return false;
        }
        try {
            ServerIdentity next = read();
            if (next.notAfter().isBefore(clock.get())) {
                throw new IOException(
                        "certificate %s: expired at %s".formatted(locations.certificate(), next.notAfter()));
            }
            key.replace(next);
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
                    read("certificate", locations.certificate(), contents.getFirst(), Pem::certificates),
                    read("key", locations.key(), contents.get(1), Pem::key),
                    read(locations.caField(), locations.ca(), contents.get(2), Pem::certificates));
            check.of(identity);
            return identity;
        } catch (GeneralSecurityException e) {
            throw new IOException(
                    "%s and %s: %s".formatted(locations.certificate(), locations.key(), e.getMessage()), e);
        }
    }

    /** Parses a file's content. */
    private interface Parser<T> {
        T of(byte[] content) throws GeneralSecurityException;
    }

    private static <T> T read(String field, Path file, byte[] content, Parser<T> parser) throws IOException {
        try {
            return parser.of(content);
        } catch (GeneralSecurityException e) {
            throw new IOException("%s %s: %s".formatted(field, file, e.getMessage()), e);
        }
    }
}
