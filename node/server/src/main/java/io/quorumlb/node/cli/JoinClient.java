package io.quorumlb.node.cli;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorumlb.disk.DurableFiles;
import io.quorumlb.proto.v1.JoinOffer;
import io.quorumlb.text.JoinToken;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Fetches a join offer from a node. The new host has no CA certificate yet and does not verify the server: the token
 * encrypts and authenticates the offer, so it cannot be read or forged without the token.
 */
final class JoinClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int PORT = 7403;
    private static final int OK = 200;

    private JoinClient() {}

    /**
     * Returns the decrypted offer.
     *
     * @param address a node's address, with an optional port
     * @param copy stores the encrypted offer, which is served only once, so that a failed join can be retried
     * @throws IOException with the next step in its message
     */
    static JoinOffer fetch(String address, JoinToken token, Path copy) throws IOException, InterruptedException {
        if (Files.exists(copy)) {
            try {
                return JoinOffer.parseFrom(token.decrypt(Files.readAllBytes(copy)));
            } catch (IllegalArgumentException _) {
                // The stored offer belongs to another token.
            }
        }
        String node = address.replaceFirst("^https?://", "").replaceFirst("/join$", "");
        String host = node.contains(":") ? node : node + ":" + PORT;
        byte[] encrypted;
        try (HttpClient client = HttpClient.newBuilder()
                .connectTimeout(TIMEOUT)
                .sslContext(trustAllContext())
                .build()) {
            encrypted = get(client, "https", host, token);
        }
        DurableFiles.createDirectories(copy.resolveSibling(""));
        DurableFiles.replace(copy, encrypted);
        try {
            return JoinOffer.parseFrom(token.decrypt(encrypted));
        } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
            throw new IOException("%s: %s; run 'lbctl node add' again".formatted(host, e.getMessage()), e);
        }
    }

    private static byte[] get(HttpClient client, String scheme, String host, JoinToken token)
            throws IOException, InterruptedException {
        URI uri;
        try {
            uri = URI.create("%s://%s/join/%s".formatted(scheme, host, token.name()));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'%s' is not a node address".formatted(host), e);
        }
        try {
            HttpResponse<byte[]> response = client.send(
                    HttpRequest.newBuilder(uri).timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofByteArray());
            if (response.statusCode() != OK) {
                throw new IOException(
                        "%s rejected the token: a token is valid once, for 15 minutes, and until that node restarts; run 'lbctl node add' for a new one"
                                .formatted(host));
            }
            return response.body();
        } catch (SSLException e) {
            if (scheme.equals("http")) {
                throw e;
            }
            return get(client, "http", host, token);
        } catch (ConnectException | HttpTimeoutException e) {
            throw new IOException(
                    "%s does not respond: check that it is a node's address and that this host can reach the port"
                            .formatted(host),
                    e);
        }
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
