package io.quorumlb.node.cli;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorumlb.disk.DurableFiles;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.http.JoinOfferHandler;
import io.quorumlb.proto.v1.JoinOffer;
import io.quorumlb.text.ControlEscapes;
import io.quorumlb.text.JoinToken;
import io.quorumlb.text.Pem;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Fetches a join offer from a node. The new host has no CA certificate yet and does not verify the server: the token
 * encrypts and authenticates the offer, so it cannot be read or forged without the token.
 */
record JoinClient(String host, int port) {
    /** The default port of the HTTP API. */
    static final int PORT = 7403;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int OK = 200;
    private static final int REASON_BYTES_MAX = 400;

    /** Returns a client for a node's address, with an optional port. */
    static JoinClient of(String address) {
        String node = address.replaceFirst("^https?://", "").replaceFirst("/join$", "");
        try {
            URI uri = new URI("https://" + node).parseServerAuthority();
            return new JoinClient(uri.getHost(), uri.getPort() < 0 ? PORT : uri.getPort());
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("'%s' is not a node address".formatted(node), e);
        }
    }

    /**
     * Returns the decrypted offer.
     *
     * @param own this host's addresses, which select its offer if the token serves several hosts
     * @param copy stores the encrypted offer, which is served only once, so that a failed join can be retried
     * @throws IOException with the next step in its message
     */
    JoinOffer fetch(JoinToken token, List<IpAddress> own, Path copy) throws IOException, InterruptedException {
        if (Files.exists(copy)) {
            try {
                return JoinOffer.parseFrom(token.decrypt(Files.readAllBytes(copy)));
            } catch (IllegalArgumentException _) {
                // The stored offer belongs to another token.
            }
        }
        String addresses = own.stream()
                .filter(address -> address.family() == IpFamily.IPV4)
                .map(IpAddress::toString)
                .collect(Collectors.joining(","));
        HttpResponse<byte[]> response = get("https", JoinOfferHandler.PATH + token.name(), addresses);
        byte[] body = response.body();
        if (response.statusCode() != OK) {
            String reason = new String(body, 0, Math.min(body.length, REASON_BYTES_MAX), StandardCharsets.UTF_8);
            throw new IOException(
                    "%s rejected the token: %s%nA token works once per host, for 15 minutes. While a cluster is forming, run 'lbnode init' on its first host again; later, run 'lbctl node add' for a new one."
                            .formatted(this, ControlEscapes.of(reason.strip())));
        }
        DurableFiles.createDirectories(copy.resolveSibling(""));
        DurableFiles.replace(copy, body);
        try {
            return JoinOffer.parseFrom(token.decrypt(body));
        } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
            throw new IOException("%s: %s; get a new token".formatted(this, e.getMessage()), e);
        }
    }

    /** Returns true if the node presents a certificate of one of the CAs in a file. */
    boolean isSignedBy(Path authorities) throws IOException, InterruptedException {
        Optional<SSLSession> session = get("https", "/", "").sslSession();
        if (session.isEmpty()) {
            return false;
        }
        X509Certificate[] chain = Arrays.stream(session.get().getPeerCertificates())
                .map(X509Certificate.class::cast)
                .toArray(X509Certificate[]::new);
        try {
            Pem.trustManager(Pem.certificates(Files.readAllBytes(authorities))).checkServerTrusted(chain, "UNKNOWN");
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    private HttpResponse<byte[]> get(String scheme, String path, String addresses)
            throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("%s://%s%s".formatted(scheme, this, path)))
                .header(JoinOfferHandler.ADDRESSES, addresses)
                .timeout(TIMEOUT);
        try (HttpClient client = HttpClient.newBuilder()
                .connectTimeout(TIMEOUT)
                .sslContext(trustAllContext())
                .build()) {
            return client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        } catch (SSLException e) {
            if (scheme.equals("http")) {
                throw e;
            }
            return get("http", path, addresses);
        } catch (ConnectException | HttpTimeoutException e) {
            throw new IOException(
                    "%s does not respond: check that a node runs there, and that its firewall allows TCP port %d from this host; then repeat this command"
                            .formatted(this, port),
                    e);
        }
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }

    private static SSLContext trustAllContext() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new TrustAllManager()}, new SecureRandom());
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform supports TLS", e);
        }
    }

    private static final class TrustAllManager extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
