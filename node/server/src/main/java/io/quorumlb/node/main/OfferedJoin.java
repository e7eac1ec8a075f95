package io.quorumlb.node.main;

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
 * Gets what a cluster offers a new machine. That machine knows no certificate yet, and needs none: what it gets is locked by the token,
 * and who does not have that can neither read nor make it.
 */
final class OfferedJoin {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final int PORT = 7403;
    private static final int OK = 200;

    private OfferedJoin() {}

    /**
     * Returns what is offered.
     *
     * @param place address of a node, with a port or without
     * @param copy keeps the encrypted offer, which is served only once, so that a failed join can be repeated
     * @throws IOException saying what to do
     */
    static JoinOffer fetch(String place, JoinToken token, Path copy) throws IOException, InterruptedException {
        if (Files.exists(copy)) {
            try {
                return JoinOffer.parseFrom(token.unlock(Files.readAllBytes(copy)));
            } catch (IllegalArgumentException _) {
                // It belongs to another token.
            }
        }
        String node = place.replaceFirst("^https?://", "").replaceFirst("/join$", "");
        String host = node.contains(":") ? node : node + ":" + PORT;
        byte[] locked;
        try (HttpClient client = HttpClient.newBuilder()
                .connectTimeout(LIMIT)
                .sslContext(anybody())
                .build()) {
            locked = get(client, "https", host, token);
        }
        DurableFiles.createDirectories(copy.resolveSibling(""));
        DurableFiles.replace(copy, locked);
        try {
            return JoinOffer.parseFrom(token.unlock(locked));
        } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
            throw new IOException("%s: %s; run 'lbctl node add' once more".formatted(host, e.getMessage()), e);
        }
    }

    private static byte[] get(HttpClient client, String scheme, String host, JoinToken token)
            throws IOException, InterruptedException {
        URI uri;
        try {
            uri = URI.create("%s://%s/join/%s".formatted(scheme, host, token.name()));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'%s' is not the address of a node".formatted(host), e);
        }
        try {
            HttpResponse<byte[]> answer = client.send(
                    HttpRequest.newBuilder(uri).timeout(LIMIT).build(), HttpResponse.BodyHandlers.ofByteArray());
            if (answer.statusCode() != OK) {
                throw new IOException(
                        "%s does not know this token, or no more: it can be used once, within 15 minutes, and as long as that node runs; 'lbctl node add' makes another one"
                                .formatted(host));
            }
            return answer.body();
        } catch (SSLException e) {
            if (scheme.equals("http")) {
                throw e;
            }
            return get(client, "http", host, token);
        } catch (ConnectException | HttpTimeoutException e) {
            throw new IOException(
                    "%s does not answer: is that the address of a node, and can this machine reach its port?"
                            .formatted(host),
                    e);
        }
    }

    private static SSLContext anybody() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new Anybody()}, new SecureRandom());
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has TLS", e);
        }
    }

    private static final class Anybody extends X509ExtendedTrustManager {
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
