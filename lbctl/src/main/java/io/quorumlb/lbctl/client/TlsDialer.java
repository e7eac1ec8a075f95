package io.quorumlb.lbctl.client;

import io.quorumlb.lbctl.context.ConnectionSettings;
import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.file.PemFile;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.TimeBudget;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Opens TLS connections. It is a separate class so that plain-text clients never load the TLS classes. */
final class TlsDialer {
    private final SSLContext context;
    private final Optional<ClientKeyManager> keyManager;
    private final Optional<String> serverName;

    /**
     * Loads the certificates and the key that the settings name.
     *
     * @throws CommandFailure if a file is unusable; the message names the file but never quotes its content
     */
    TlsDialer(ConnectionSettings settings) {
        this.serverName = settings.get(ConnectionSettings.TLS_SERVER_NAME);
        this.keyManager = loadKeyManager(settings);
        try {
            this.context = SSLContext.getInstance("TLS");
            context.init(keyManager.map(one -> new KeyManager[] {one}).orElse(null), trustManagers(settings), null);
        } catch (GeneralSecurityException e) {
            throw new CommandFailure(ExitCode.USAGE, "cannot set up TLS: " + e.getMessage());
        }
    }

    private static TrustManager @Nullable [] trustManagers(ConnectionSettings settings)
            throws GeneralSecurityException {
        Optional<String> file = settings.get(ConnectionSettings.TLS_CA);
        if (file.isEmpty()) {
            return null;
        }
        KeyStore store = emptyStore();
        List<X509Certificate> caCertificates = PemFile.certificates(new InputFile("--tls-ca", file.get()));
        for (int i = 0; i < caCertificates.size(); i++) {
            store.setCertificateEntry("ca-" + i, caCertificates.get(i));
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return factory.getTrustManagers();
    }

    private static Optional<ClientKeyManager> loadKeyManager(ConnectionSettings settings) {
        return settings.get(ConnectionSettings.TLS_CERT)
                .flatMap(cert -> settings.get(ConnectionSettings.TLS_KEY)
                        .map(key -> new ClientKeyManager(
                                PemFile.key(new InputFile("--tls-key", key)),
                                PemFile.certificates(new InputFile("--tls-cert", cert)))));
    }

    /** Returns why the client certificate was not presented; empty if it was. */
    Optional<String> withheldReason() {
        return keyManager.flatMap(ClientKeyManager::withheldReason);
    }

    private static KeyStore emptyStore() throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try {
            store.load(null, null);
        } catch (IOException e) {
            throw new GeneralSecurityException(e);
        }
        return store;
    }

    /**
     * Connects and verifies the node's certificate and host name.
     *
     * @throws TlsFailure if the handshake fails
     */
    HttpWire open(Endpoint endpoint, InetSocketAddress address, TimeBudget budget) throws IOException {
        Socket plain = HttpWire.connect(address, budget);
        try {
            SSLSocket secured = (SSLSocket) context.getSocketFactory()
                    .createSocket(plain, serverName.orElse(endpoint.host()), endpoint.port(), true);
            SSLParameters parameters = secured.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            secured.setSSLParameters(parameters);
            secured.setSoTimeout(HttpWire.millis(budget));
            secured.startHandshake();
            return HttpWire.over(secured);
        } catch (SSLException e) {
            plain.close();
            // The JDK reports a timeout during the handshake as an SSLException.
            throw new TlsFailure(
                    e.getCause() instanceof SocketTimeoutException
                            ? TlsFailure.HANDSHAKE_TIMEOUT
                            : String.valueOf(e.getMessage()));
        } catch (SocketTimeoutException _) {
            plain.close();
            throw new TlsFailure(TlsFailure.HANDSHAKE_TIMEOUT);
        } catch (IOException e) {
            plain.close();
            throw e;
        }
    }
}
