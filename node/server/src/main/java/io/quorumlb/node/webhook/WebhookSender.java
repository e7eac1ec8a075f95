package io.quorumlb.node.webhook;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorumlb.consensus.monitor.CaCertificates;
import io.quorumlb.consensus.webhook.DeliveryResult;
import io.quorumlb.consensus.webhook.Webhook;
import io.quorumlb.consensus.webhook.WebhookUrl;
import io.quorumlb.consensus.webhook.Webhooks;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.dns.HostResolver;
import io.quorumlb.text.Pem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

/**
 * Makes delivery attempts, each over a new connection. Thread-safe.
 *
 * <p>The JDK's HTTP client is unsuitable: it resolves names only through the JVM's resolver, in which the node has
 * turned DNS off.
 */
public final class WebhookSender {
    private static final int ADDRESSES_MAX = 4;

    /** Loading the system's CAs costs far more than a delivery. */
    private static final Cache<Optional<CaCertificates>, SSLContext> CONTEXTS = Caffeine.newBuilder()
            .maximumSize(2L * Webhooks.COUNT_MAX)
            .expireAfterWrite(Duration.ofMinutes(10))
            .build();

    private final Resolver resolver;

    /** Looks up the addresses of a host within a time limit. */
    interface Resolver {
        List<InetAddress> resolve(String host, Duration limit) throws IOException;
    }

    WebhookSender(Resolver resolver) {
        this.resolver = resolver;
    }

    /** Returns a sender that uses the host's name resolution. */
    public static WebhookSender system() {
        return new WebhookSender(HostResolver::resolve);
    }

    /** Sends a message once. Blocks until the response, the webhook's timeout or an interrupt. */
    public NodeEvent.WebhookSent send(NodeEffect.SendWebhook send) {
        Webhook webhook = send.webhook();
        Optional<String> omitted = webhook.omittedSecret();
        if (omitted.isPresent()) {
            return send.finished(DeliveryResult.failed(omitted.get()));
        }
        try {
            Optional<SSLContext> tls = webhook.url().tls() ? Optional.of(context(webhook.ca())) : Optional.empty();
            WebhookResponse response = post(webhook, tls, WebhookRequest.of(send, Instant.now()));
            return new NodeEvent.WebhookSent(
                    send.stream(), send.version(), DeliveryResult.of(response.status()), response.retryAfter());
        } catch (GeneralSecurityException e) {
            return send.finished(DeliveryResult.failed("cannot load the trusted CAs: " + e.getMessage()));
        } catch (SSLException e) {
            boolean untrusted = String.valueOf(e.getMessage()).contains("PKIX path building failed");
            return send.finished(DeliveryResult.failed("TLS: "
                    + (untrusted
                            ? "the certificate is from an unknown CA; set it with --receiver-ca"
                            : e.getMessage())));
        } catch (IOException e) {
            return send.finished(DeliveryResult.failed(
                    Objects.requireNonNullElse(e.getMessage(), e.getClass().getSimpleName())));
        }
    }

    private WebhookResponse post(Webhook webhook, Optional<SSLContext> tls, byte[] request) throws IOException {
        long end = System.nanoTime() + webhook.timeout().toNanos();
        try (Socket plain = connect(webhook, end)) {
            // A read timeout would limit neither a blocked write nor a receiver that responds byte by byte.
            var expiry = new CompletableFuture<Socket>()
                    .completeOnTimeout(plain, end - System.nanoTime(), TimeUnit.NANOSECONDS);
            var _ = expiry.thenAccept(WebhookSender::closeQuietly);
            try {
                Socket socket = tls.isPresent() ? startTls(tls.get(), plain, webhook.url()) : plain;
                socket.getOutputStream().write(request);
                WebhookResponse response = WebhookResponse.read(socket.getInputStream(), Instant.now());
                closeQuietly(socket);
                return response;
            } catch (IOException e) {
                throw expiry.isDone()
                        ? new IOException(
                                "no response within %d ms"
                                        .formatted(webhook.timeout().toMillis()),
                                e)
                        : e;
            } finally {
                expiry.cancel(false);
            }
        }
    }

    /** Tries the host's addresses in turn, each with an equal share of the remaining time. */
    private Socket connect(Webhook webhook, long end) throws IOException {
        String host = webhook.url().host();
        List<InetAddress> addresses = resolver.resolve(host, webhook.timeout().dividedBy(2)).stream()
                .limit(ADDRESSES_MAX)
                .toList();
        IOException failure = new UnknownHostException(host + " has no address");
        for (int i = 0; i < addresses.size(); i++) {
            long millis = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime()) / (addresses.size() - i);
            // Unlike a plain socket, a channel reacts to the interrupt that stops the node.
            Socket socket = SocketChannel.open().socket();
            try {
                socket.setTcpNoDelay(true);
                socket.connect(
                        new InetSocketAddress(addresses.get(i), webhook.url().port()), (int) Math.max(1, millis));
                return socket;
            } catch (IOException e) {
                socket.close();
                failure = new IOException(
                        "cannot connect to %s: %s".formatted(addresses.get(i).getHostAddress(), e.getMessage()), e);
            }
        }
        throw failure;
    }

    private static Socket startTls(SSLContext context, Socket plain, WebhookUrl url) throws IOException {
        var socket = (SSLSocket) context.getSocketFactory().createSocket(plain, url.host(), url.port(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    private static SSLContext context(Optional<CaCertificates> ca) throws GeneralSecurityException, IOException {
        SSLContext context = CONTEXTS.getIfPresent(ca);
        if (context == null) {
            TrustManager trust = ca.isPresent()
                    ? Pem.trustManager(Pem.certificates(ca.get().pem().getBytes(StandardCharsets.US_ASCII)))
                    : Pem.systemTrustManager();
            context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {trust}, null);
            CONTEXTS.put(ca, context);
        }
        return context;
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // The attempt's result does not depend on an orderly close.
        }
    }
}
