package io.quorumlb.node.probe;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorumlb.consensus.monitor.ProbeTls;
import io.quorumlb.node.tls.ServerIdentity;
import io.quorumlb.text.Pem;
import io.quorumlb.text.TextFile;
import io.quorumlb.text.UnreadableFileException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the client certificates of probes from one directory of the node. Thread-safe. */
final class ClientCertificates {
    private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(10);
    private static final int CACHED_MAX = 1000;
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----");

    private final Optional<Path> directory;
    private final Cache<String, ServerIdentity> loaded = Caffeine.newBuilder()
            .maximumSize(CACHED_MAX)
            .expireAfterWrite(RELOAD_INTERVAL)
            .build();

    ClientCertificates(Optional<Path> directory) {
        this.directory = directory;
    }

    /**
     * Returns the certificate and key to present; empty if the settings name none.
     *
     * @throws TlsSetupException if the file is unusable, or the certificate is so old or new that all members would reject it
     */
    Optional<ServerIdentity> of(ProbeTls tls) throws TlsSetupException {
        String name = tls.clientCertificate();
        if (name.isEmpty()) {
            return Optional.empty();
        }
        Path file = directory
                .orElseThrow(() -> new TlsSetupException("this node has no directory for client certificates"))
                .resolve(name + ".pem");
        ServerIdentity identity = loaded.getIfPresent(name);
        try {
            if (identity == null) {
                byte[] pem = TextFile.bytes(file, Pem.FILE_BYTES_MAX);
                List<X509Certificate> chain = Pem.certificates(withoutKey(pem));
                identity = ServerIdentity.of(chain, Pem.key(pem), chain);
                loaded.put(name, identity);
            }
            identity.certificate().checkValidity();
            return Optional.of(identity);
        } catch (CertificateExpiredException | CertificateNotYetValidException e) {
            throw new TlsSetupException(
                    "client certificate %s is not valid now (%s)".formatted(file, e.getMessage()), e);
        } catch (UnreadableFileException | GeneralSecurityException e) {
            throw new TlsSetupException("client certificate %s: %s".formatted(file, e.getMessage()), e);
        }
    }

    /** The JDK's parser rejects a file that has blocks other than certificates. */
    private static byte[] withoutKey(byte[] pem) {
        return CERTIFICATE
                .matcher(new String(pem, StandardCharsets.ISO_8859_1))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.joining("\n"))
                .getBytes(StandardCharsets.ISO_8859_1);
    }
}
