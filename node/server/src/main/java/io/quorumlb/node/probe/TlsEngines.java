package io.quorumlb.node.probe;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.quorumlb.consensus.monitor.ProbeTls;
import io.quorumlb.consensus.monitor.ProbeTls.Trust;
import io.quorumlb.node.tls.ReloadingKeyManager;
import io.quorumlb.node.tls.ServerIdentity;
import io.quorumlb.text.Pem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** Creates the TLS engines of probes. Trusted CAs are reloaded in the background every ten minutes. Thread-safe. */
final class TlsEngines {
    private static final Duration RELOAD_INTERVAL = Duration.ofMinutes(10);
    private static final int CONTEXTS_MAX = 1000;

    private final NoClientCertificate keys = new NoClientCertificate();
    private final ClientCertificates certificates;
    private final LoadingCache<Settings, SSLContext> contexts = Caffeine.newBuilder()
            .maximumSize(CONTEXTS_MAX)
            .refreshAfterWrite(RELOAD_INTERVAL)
            .build(this::create);

    /** A renewed certificate gets a new context. */
    private record Settings(Trust trust, List<X509Certificate> chain, Optional<PrivateKey> key) {}

    /** Takes the directory of the client certificates. */
    TlsEngines(Optional<Path> directory) {
        this.certificates = new ClientCertificates(directory);
    }

    /**
     * Returns an engine for a new connection.
     *
     * @param protocol the ALPN protocol; empty for none
     * @throws TlsSetupException if the monitor's trusted CAs or client certificate cannot be read
     */
    SSLEngine engine(ProbeTls tls, Optional<String> protocol) throws TlsSetupException {
        SSLEngine engine = context(tls).createSSLEngine();
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        protocol.ifPresent(name -> parameters.setApplicationProtocols(new String[] {name}));
        if (!tls.name().isEmpty()) {
            parameters.setServerNames(List.of(new ServerName(tls.name())));
        }
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** Returns true if the member's certificate was accepted and the member then requested a client certificate. */
    boolean requestedClientCertificate(SSLEngine engine) {
        return keys.wasRequested(engine);
    }

    private SSLContext context(ProbeTls tls) throws TlsSetupException {
        try {
            Optional<ServerIdentity> client = certificates.of(tls);
            return contexts.get(new Settings(
                    tls.trust(), client.map(ServerIdentity::chain).orElse(List.of()), client.map(ServerIdentity::key)));
        } catch (UncheckedIOException e) {
            throw new TlsSetupException("cannot read the monitor's trusted CAs: " + e.getMessage(), e);
        }
    }

    private SSLContext create(Settings settings) {
        try {
            KeyManager client = settings.key().isEmpty()
                    ? keys
                    : new ReloadingKeyManager(
                            ServerIdentity.of(settings.chain(), settings.key().get(), settings.chain()));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    new KeyManager[] {client},
                    new TrustManager[] {new MemberCertificateVerifier(trustManager(settings.trust()))},
                    null);
            // Sessions are never resumed, so that each probe tests a full handshake.
            context.getClientSessionContext().setSessionCacheSize(1);
            return context;
        } catch (GeneralSecurityException e) {
            throw new UncheckedIOException(new IOException(e.getMessage(), e));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Optional<X509ExtendedTrustManager> trustManager(Trust trust)
            throws GeneralSecurityException, IOException {
        return switch (trust) {
            case Trust.AnyCertificate() -> Optional.empty();
            case Trust.CustomCa(var certificates) ->
                Optional.of(Pem.trustManager(Pem.certificates(certificates.pem().getBytes(StandardCharsets.US_ASCII))));
            case Trust.SystemCas() -> Optional.of(Pem.systemTrustManager());
        };
    }
}
