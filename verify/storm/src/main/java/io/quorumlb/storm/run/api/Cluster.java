package io.quorumlb.storm.run.api;

import com.google.protobuf.Message;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.ClientCalls;
import io.quorumlb.client.ClientBuilder;
import io.quorumlb.client.QuorumlbClient;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.storm.run.plan.Layout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;

/** The API endpoints of the three nodes. A request goes to one node, once. Thread-safe. */
public final class Cluster implements AutoCloseable {
    /** The JSON port, which the client library uses, relative to the gRPC port. */
    private static final int JSON_PORT_OFFSET = 3;

    private final List<InetSocketAddress> addresses;
    private final Optional<Path> credentials;
    private final List<QuorumlbClient> clients;

    /** The cluster remembers request IDs, so a second run of a seed needs other ones. */
    private final String run = UUID.randomUUID().toString().substring(0, 8);

    private final AtomicInteger requests = new AtomicInteger();

    /**
     * Prepares the clients without connecting.
     *
     * @param addresses the gRPC endpoints of n1 to n3
     * @param credentials the directory with {@code ca.crt}, {@code admin.crt} and {@code admin.key}; empty for plaintext
     */
    public Cluster(List<InetSocketAddress> addresses, Optional<Path> credentials) {
        this.addresses = List.copyOf(addresses);
        this.credentials = credentials;
        this.clients =
                addresses.stream().map(address -> client(address, credentials)).toList();
    }

    private static QuorumlbClient client(InetSocketAddress address, Optional<Path> credentials) {
        ClientBuilder builder = QuorumlbClient.builder()
                .endpoints(address.getHostString() + ":" + (address.getPort() + JSON_PORT_OFFSET))
                .maxAttemptsPerEndpoint(1);
        credentials.ifPresent(directory -> builder.caCertificates(directory.resolve("ca.crt"))
                .clientCertificate(directory.resolve("admin.crt"), directory.resolve("admin.key")));
        return builder.build();
    }

    /** Returns the node that follows in a cycle of all nodes. */
    static String nodeAfter(String node) {
        return Layout.NODES.get((Layout.NODES.indexOf(node) + 1) % Layout.NODES.size());
    }

    /** Returns the address at which the other nodes reach a node. */
    public String address(String node) {
        return addresses.get(Layout.NODES.indexOf(node)).getHostString();
    }

    String newRequestId(String client) {
        return "storm-%s-%s-%s".formatted(run, client, requests.incrementAndGet());
    }

    /**
     * Calls the RPC that takes the request.
     *
     * @throws io.quorumlb.client.QuorumlbException if it fails
     */
    Message send(String node, Message request, Duration timeout) {
        var stub = clients.get(Layout.NODES.indexOf(node)).control();
        return ClientCalls.blockingUnaryCall(
                stub.getChannel(), method(request), stub.getCallOptions().withDeadlineAfter(timeout), request);
    }

    @SuppressWarnings("unchecked") // every RPC takes and returns a Message
    private static MethodDescriptor<Message, Message> method(Message request) {
        String type = request.getDescriptorForType().getName();
        return (MethodDescriptor<Message, Message>) ControlServiceGrpc.getServiceDescriptor().getMethods().stream()
                .filter(method -> type.equals(method.getBareMethodName() + "Request"))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no RPC takes a " + type));
    }

    /** Opens a gRPC channel for the streaming RPC, which the client library lacks. The caller shuts it down. */
    ManagedChannel openChannel(String node) {
        InetSocketAddress address = addresses.get(Layout.NODES.indexOf(node));
        return Grpc.newChannelBuilderForAddress(
                        address.getHostString(),
                        address.getPort(),
                        credentials.map(Cluster::tls).orElseGet(InsecureChannelCredentials::create))
                .proxyDetector(_ -> null)
                .build();
    }

    private static ChannelCredentials tls(Path directory) {
        try {
            return TlsChannelCredentials.newBuilder()
                    .trustManager(directory.resolve("ca.crt").toFile())
                    .keyManager(
                            directory.resolve("admin.crt").toFile(),
                            directory.resolve("admin.key").toFile())
                    .build();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the credentials in " + directory, e);
        }
    }

    @Override
    public void close() {
        clients.forEach(QuorumlbClient::close);
    }
}
