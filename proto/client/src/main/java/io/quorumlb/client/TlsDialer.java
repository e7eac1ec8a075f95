package io.quorumlb.client;

import io.quorumlb.client.CredentialsException.Kind;
import io.quorumlb.text.Pem;
import io.quorumlb.text.TextFile;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Performs TLS handshakes, and reloads the PEM files when they change. Plain-text clients never load this class.
 * Thread-safe.
 */
final class TlsDialer {

    private final Optional<Path> ca;
    private final Optional<KeyFiles> identity;
    private final Optional<String> serverName;
    private volatile Optional<Loaded> loaded = Optional.empty();

    /** The PEM files of a client certificate. */
    record KeyFiles(Path chain, Path key) {}

    private record Loaded(SSLContext context, Optional<ClientCertificate> keys, List<FileTime> modified) {}

    TlsDialer(Optional<Path> ca, Optional<KeyFiles> identity, Optional<String> serverName) {
        this.ca = ca;
        this.identity = identity;
        this.serverName = serverName;
    }

    /**
     * Reads the files if they have changed. After the first success, unusable files leave the previous content in
     * effect, because they may be in the middle of a rotation.
     *
     * @throws CredentialsException if the files have never been usable
     */
    synchronized void load() {
        List<FileTime> modified = Stream.concat(
                        ca.stream(), identity.stream().flatMap(files -> Stream.of(files.chain(), files.key())))
                .map(TlsDialer::modified)
                .toList();
        if (loaded.isPresent() && loaded.get().modified().equals(modified)) {
            return;
        }
        try {
            Optional<ClientCertificate> keys = identity.map(
                    files -> new ClientCertificate(key(files.key()), certificates(Kind.CERTIFICATE, files.chain())));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.map(manager -> new KeyManager[] {manager}).orElse(null), trustManagers(), null);
            loaded = Optional.of(new Loaded(context, keys, modified));
        } catch (CredentialsException e) {
            if (loaded.isEmpty()) {
                throw e;
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK cannot set up TLS", e);
        }
    }

    /** A pipe can be read only once, so it never counts as modified. */
    private static FileTime modified(Path file) {
        try {
            return Files.isRegularFile(file) ? Files.getLastModifiedTime(file) : FileTime.fromMillis(0);
        } catch (IOException _) {
            // Reading the file reports the error.
            return FileTime.fromMillis(0);
        }
    }

    private TrustManager @Nullable [] trustManagers() throws GeneralSecurityException {
        return ca.isEmpty() ? null : new TrustManager[] {Pem.trustManager(certificates(Kind.CA, ca.get()))};
    }

    private static List<X509Certificate> certificates(Kind kind, Path file) {
        try {
            return Pem.certificates(TextFile.bytes(file, Pem.FILE_BYTES_MAX));
        } catch (IOException | GeneralSecurityException e) {
            throw new CredentialsException(kind, file, e);
        }
    }

    private static PrivateKey key(Path file) {
        try {
            return Pem.key(TextFile.bytes(file, Pem.FILE_BYTES_MAX));
        } catch (IOException | GeneralSecurityException e) {
            throw new CredentialsException(Kind.KEY, file, e);
        }
    }

    /** Returns why the client certificate was not presented in the last handshake; empty if it was. */
    Optional<String> certificateProblem() {
        return loaded.flatMap(Loaded::keys)
                .flatMap(ClientCertificate::withheldReason)
                .map(reason -> "the client certificate was not presented: it " + reason);
    }

    /**
     * Starts TLS on a connected socket, whose reads must time out, and verifies the node's certificate and host name. Requires a prior {@link
     * #load}.
     *
     * @throws TlsFailure if the handshake fails
     */
    Socket handshake(Socket plain, Endpoint endpoint) throws IOException {
        try {
            SSLSocket secured = (SSLSocket) loaded.orElseThrow()
                    .context()
                    .getSocketFactory()
                    .createSocket(plain, serverName.orElse(endpoint.host()), endpoint.port(), true);
            SSLParameters parameters = secured.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            secured.setSSLParameters(parameters);
            secured.startHandshake();
            return secured;
        } catch (SSLException e) {
            // The JDK reports a timeout during the handshake as an SSLException.
            throw e.getCause() instanceof SocketTimeoutException
                    ? TlsFailure.timeout()
                    : TlsFailure.of(String.valueOf(e.getMessage()));
        } catch (SocketTimeoutException _) {
            throw TlsFailure.timeout();
        }
    }
}
