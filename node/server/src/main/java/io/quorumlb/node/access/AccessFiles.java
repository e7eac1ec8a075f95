package io.quorumlb.node.access;

import io.grpc.Metadata;
import io.grpc.ServerCredentials;
import io.grpc.TlsServerCredentials;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.net.PlainText;
import io.quorumlb.text.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files that say who the node is and who its callers are. They are looked at every few seconds; new content is used from
 * then on, for new connections and new calls, and content that cannot be used leaves what was before.
 */
final class AccessFiles implements Recognition, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AccessFiles.class);
    private static final int TOKEN_MAX = 4_096;
    private static final String SCHEME = "bearer ";

    private final AccessSettings.Secured settings;
    private final Supplier<Instant> clock;
    private final Consumer<Instant> looked;
    private final IdentityFiles identity;
    private final Optional<WatchedFiles> tokenFile;
    private final CurrentTrust trust;
    private final FileWatch watch = FileWatch.of("access-files", this::look);
    private volatile TokenFile tokens;

    private AccessFiles(AccessSettings.Secured settings, Supplier<Instant> clock, Consumer<Instant> looked)
            throws IOException {
        this.settings = settings;
        this.clock = clock;
        this.looked = looked;
        identity = new IdentityFiles(
                new IdentityFiles.Places(settings.certificate(), settings.key(), settings.clientCa(), "clientCa"),
                _ -> {},
                clock);
        tokenFile = settings.tokens().map(file -> new WatchedFiles(List.of(file)));
        trust = new CurrentTrust(() -> identity.current().trust());
        tokens = readTokens();
    }

    /**
     * Reads the files and looks at them from now on.
     *
     * @param clock says whether a new certificate is still good
     * @param looked is told, now and after each look, when the node's certificate ends
     * @throws IOException naming the file that cannot be used, and why
     */
    static AccessFiles open(AccessSettings.Secured settings, Supplier<Instant> clock, Consumer<Instant> looked)
            throws IOException {
        var files = new AccessFiles(settings, clock, looked);
        files.said();
        looked.accept(files.notAfter());
        files.watch.start();
        return files;
    }

    /** Returns the node's side of TLS for gRPC; a client may show a certificate. */
    ServerCredentials grpc() {
        return TlsServerCredentials.newBuilder()
                .keyManager(identity.key())
                .trustManager(trust)
                .clientAuth(TlsServerCredentials.ClientAuth.OPTIONAL)
                .build();
    }

    /** Returns the node's side of TLS. */
    SSLContext context() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {identity.key()}, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has TLS", e);
        }
    }

    /** Returns what hands the node's key to handshakes. */
    CurrentKey key() {
        return identity.key();
    }

    /** Returns when the node's certificate ends. */
    Instant notAfter() {
        return identity.current().notAfter();
    }

    @Override
    public Found who(Metadata headers, Optional<SSLSession> session, String address) {
        String authorization = headers.get(AUTHORIZATION);
        if (authorization != null) {
            return byToken(authorization, address);
        }
        return session.flatMap(AccessFiles::certificates)
                .map(chain -> byCertificate(chain, address))
                .orElseGet(() -> new Found.Unknown("the call came without a client certificate and without a token"));
    }

    private Found byToken(String authorization, String address) {
        if (!authorization.toLowerCase(Locale.ROOT).startsWith(SCHEME)) {
            return new Found.Unknown("the authorization header is not 'Bearer TOKEN'");
        }
        String token = authorization.substring(SCHEME.length()).strip();
        if (token.isEmpty() || token.length() > TOKEN_MAX) {
            return new Found.Unknown(
                    "the token has %d characters, 1..%d expected".formatted(token.length(), TOKEN_MAX));
        }
        return tokens.find(token, address)
                .<Found>map(Found.Known::new)
                .orElseGet(() -> new Found.Unknown("the token is not known to this node"));
    }

    /** Returns whom a client's certificate stands for, now. */
    Found byCertificate(X509Certificate[] chain, String address) {
        try {
            identity.current().requireTrusted(chain);
            return new Found.Known(CertifiedName.of(chain[0], address));
        } catch (CertificateException e) {
            return new Found.Unknown("the client certificate is not trusted (any more): "
                    + PlainText.of(String.valueOf(e.getMessage()), Caller.NAME_MAX * 2));
        } catch (IllegalArgumentException e) {
            return new Found.Unknown("the client certificate says nobody's name and role: " + e.getMessage());
        }
    }

    private static Optional<X509Certificate[]> certificates(SSLSession session) {
        try {
            Certificate[] chain = session.getPeerCertificates();
            return Optional.of(Arrays.copyOf(chain, chain.length, X509Certificate[].class));
        } catch (SSLPeerUnverifiedException _) {
            return Optional.empty();
        }
    }

    /** Returns the files with secrets that everybody on this machine may read. */
    List<Path> openToAll() {
        return WatchedFiles.openToAll(Stream.concat(Stream.of(settings.key()), settings.tokens().stream())
                .toList());
    }

    /** Looks at the files once. */
    void look() {
        if (identity.look()) {
            said();
        }
        if (tokenFile.filter(WatchedFiles::changed).isPresent()) {
            try {
                tokens = readTokens();
                LOG.info("tokens changed file={} tokens={}", settings.tokens().orElseThrow(), tokens.size());
            } catch (IOException e) {
                LOG.error("new token file is not used, the tokens from before stay: {}", e.getMessage());
            }
        }
        looked.accept(notAfter());
    }

    private void said() {
        ServerIdentity now = identity.current();
        LOG.info(
                "certificate in use subject='{}' not-after={} tokens={}",
                PlainText.of(now.certificate().getSubjectX500Principal().getName(), 200),
                now.notAfter(),
                tokens.size());
        openToAll()
                .forEach(file -> LOG.warn(
                        "everybody on this machine may read {}, which has secrets in it: chmod o-r {}", file, file));
        if (now.notAfter().isBefore(clock.get())) {
            LOG.error("the certificate has ended: clients refuse it until the files have another one");
        }
    }

    private TokenFile readTokens() throws IOException {
        if (tokenFile.isEmpty()) {
            return TokenFile.empty();
        }
        byte[] content = tokenFile.get().read().getFirst();
        try {
            return TokenFile.parse(TextFile.decodeLoosely(content));
        } catch (IllegalArgumentException e) {
            throw new IOException("tokens %s: %s".formatted(settings.tokens().orElseThrow(), e.getMessage()), e);
        }
    }

    @Override
    public void close() {
        watch.close();
    }
}
