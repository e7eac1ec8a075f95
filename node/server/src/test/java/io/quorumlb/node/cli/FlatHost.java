package io.quorumlb.node.cli;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.quorumlb.linux.network.Route;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.access.JoinOffers;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.http.HttpEndpoint;
import io.quorumlb.node.http.HttpLimits;
import io.quorumlb.node.http.JoinOfferHandler;
import io.quorumlb.node.http.LocalEndpoint;
import io.quorumlb.node.json.HostNames;
import io.quorumlb.node.json.JsonGateway;
import io.quorumlb.node.limits.ConntrackCapacity;
import io.quorumlb.node.setup.SharedLink;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ClusterNode;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.JoinOffer;
import io.quorumlb.proto.v1.ListNodesResponse;
import io.quorumlb.proto.v1.ListSegmentsResponse;
import io.quorumlb.proto.v1.NodeReport;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.OfferJoinRequest;
import io.quorumlb.proto.v1.OfferJoinResponse;
import io.quorumlb.proto.v1.RaftRole;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.text.JoinToken;
import io.quorumlb.text.Pem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * A host on a simulated flat network, with its own file system root. Its started node serves join offers on loopback
 * and reports which other hosts have started, but runs no controller.
 */
final class FlatHost implements HostControl, AutoCloseable {
    private final List<FlatHost> network;
    private final Path root;
    private final List<InterfacePrefix> addresses;
    private final JoinOffers offers = new JoinOffers(() -> 0);
    private Optional<LocalEndpoint> api = Optional.empty();
    private Optional<HttpEndpoint> port = Optional.empty();

    /** The ports that this host's firewall drops. */
    final List<Integer> blocked = new ArrayList<>();

    /** Whether this host has the openvswitch module. */
    boolean kernelDatapath;

    /** This host's routes. */
    List<Route> routes = List.of(
            route("10.0.0.0/8", "192.0.2.2", 0),
            route("0.0.0.0/0", "192.0.2.3", 200),
            route("0.0.0.0/0", "192.0.2.1", 100),
            route("::/0", "fe80::1", 1024));

    /** The reason why the interface cannot be shared. */
    Optional<String> obstacle = Optional.empty();

    /** The states that this host's node passes while it receives the Raft log. Each ListNodes call advances by one. */
    final Deque<Committed> log = new ArrayDeque<>();

    /** The part of a running cluster's state that a joining node reads. */
    record Committed(List<ClusterNode> nodes, Segment segment) {}

    /** The exit code and the output of a command. */
    record Result(int status, String output) {}

    FlatHost(List<FlatHost> network, Path root, String... addresses) {
        this.network = network;
        this.root = root;
        this.addresses = Arrays.stream(addresses).map(InterfacePrefix::parse).toList();
        network.add(this);
    }

    Path path(String name) {
        return root.resolve(name);
    }

    /** Runs {@code init} or {@code join}. The address of a started node is replaced by its loopback port. */
    Result run(String line) {
        for (FlatHost host : network) {
            if (host.port.isPresent()) {
                line = line.replace(
                        "join %s/".formatted(host.addresses.getFirst().address()),
                        "join 127.0.0.1:%d/"
                                .formatted(
                                        host.port.get().listening().getFirst().getPort()));
            }
        }
        var facts = new HostFacts(
                "debian",
                new TreeMap<>(Map.of("docker0", List.of(InterfacePrefix.parse("172.17.0.1/16")), "eth0", addresses)),
                routes,
                kernelDatapath);
        var output = new ByteArrayOutputStream();
        var print = new PrintStream(output, true, StandardCharsets.UTF_8);
        int status = Main.run(
                List.of("%s --access %s %s"
                        .formatted(line, path("access"), path("node.yaml"))
                        .split(" ")),
                new Environment(print, print, Optional.empty(), () -> facts, this, root, _ -> {}));
        return new Result(status, output.toString(StandardCharsets.UTF_8));
    }

    static Route route(String destination, String router, int metric) {
        return new Route("eth0", InterfacePrefix.parse(destination), Optional.of(IpAddress.parse(router)), metric);
    }

    private Optional<FlatHost> find(IpAddress address) {
        return network.stream()
                .filter(host ->
                        host.addresses.stream().anyMatch(own -> own.address().equals(address)))
                .findFirst();
    }

    @Override
    public SortedMap<IpAddress, MacAddress> resolve(String interfaceName, SortedMap<IpAddress, IpAddress> senders) {
        SortedMap<IpAddress, MacAddress> found = new TreeMap<>();
        senders.keySet()
                .forEach(target -> find(target)
                        .filter(host -> !host.equals(this))
                        .ifPresent(
                                host -> found.put(target, new MacAddress(0x0200_0000_0000L + network.indexOf(host)))));
        return found;
    }

    @Override
    public Optional<String> obstacle(SharedLink link) {
        return obstacle;
    }

    @Override
    public ConntrackCapacity capacity() {
        return new ConntrackCapacity(1 << 20, 120);
    }

    @Override
    public Port connect(IpAddress address, int number) {
        return find(address)
                .filter(host -> !host.blocked.contains(number))
                .map(host -> host.api.isPresent() ? Port.OPEN : Port.CLOSED)
                .orElse(Port.BLOCKED);
    }

    @Override
    public boolean start(Path file, NodeConfiguration configuration, PrintStream out) throws IOException {
        if (api.isPresent()) {
            return true;
        }
        var service = ServerServiceDefinition.builder(ControlServiceGrpc.SERVICE_NAME);
        serve(service, ControlServiceGrpc.getGetClusterStatusMethod(), _ -> status(configuration));
        serve(service, ControlServiceGrpc.getOfferJoinMethod(), request -> {
            offers.put(request);
            return OfferJoinResponse.newBuilder()
                    .setPort(JoinClient.PORT)
                    .setSeconds(900)
                    .build();
        });
        serveLog(service);
        var gateway = new JoinOfferHandler(
                (name, request) -> offers.take(
                        name, "", request.header(JoinOfferHandler.ADDRESSES).orElse("")),
                new JsonGateway(service.build(), new HostNames(new TreeSet<>(), HostNames.UnknownNames.REJECTED)));
        api = Optional.of(LocalEndpoint.start(
                Files.createDirectories(path("run/quorumlb")).resolve("api.sock"),
                "quorumlb",
                gateway,
                HttpLimits.DEFAULT));
        port = Optional.of(HttpEndpoint.start(
                new TreeSet<>(List.of(Ipv4Address.parse("127.0.0.1"))),
                0,
                gateway,
                Optional.of(tls()),
                HttpLimits.DEFAULT));
        return true;
    }

    private void serveLog(ServerServiceDefinition.Builder service) {
        serve(service, ControlServiceGrpc.getListNodesMethod(), _ -> {
            var nodes =
                    ListNodesResponse.newBuilder().addAllNodes(log.getFirst().nodes());
            if (log.size() > 1) {
                log.removeFirst();
            }
            return nodes.build();
        });
        serve(
                service,
                ControlServiceGrpc.getListSegmentsMethod(),
                _ -> ListSegmentsResponse.newBuilder()
                        .addSegments(log.getFirst().segment())
                        .build());
        serve(service, ControlServiceGrpc.getApplyMethod(), request -> {
            log.addFirst(
                    new Committed(log.removeFirst().nodes(), request.getSite().getSegments(0)));
            return ApplyResponse.getDefaultInstance();
        });
    }

    /** Stores an offer as {@code lbctl node add} does, and returns the command for the new host. */
    String offer(JoinOffer offer) {
        JoinToken token = JoinToken.generate();
        offers.put(OfferJoinRequest.newBuilder()
                .setName(token.name())
                .setLocked(ByteString.copyFrom(token.encrypt(offer.toByteArray())))
                .build());
        return "join %s/%s".formatted(addresses.getFirst().address(), token);
    }

    private static <Q extends Message, R extends Message> void serve(
            ServerServiceDefinition.Builder service, MethodDescriptor<Q, R> method, Function<Q, R> handler) {
        service.addMethod(method, ServerCalls.asyncUnaryCall((request, response) -> {
            response.onNext(handler.apply(request));
            response.onCompleted();
        }));
    }

    private GetClusterStatusResponse status(NodeConfiguration configuration) {
        var status = GetClusterStatusResponse.newBuilder().setConverged(!log.isEmpty());
        configuration
                .nodes()
                .forEach((id, address) -> status.addNodes(NodeStatus.newBuilder()
                        .setNode(id.value())
                        .setReachable(find(address).flatMap(host -> host.api).isPresent())
                        .setReport(NodeReport.newBuilder().setRole(RaftRole.RAFT_ROLE_FOLLOWER))));
        return status.build();
    }

    private SSLContext tls() throws IOException {
        try {
            var store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setKeyEntry(
                    "node",
                    Pem.key(Files.readAllBytes(path("access/node.key"))),
                    new char[0],
                    Pem.certificates(Files.readAllBytes(path("access/node.crt")))
                            .toArray(Certificate[]::new));
            var keys = KeyManagerFactory.getInstance("PKIX");
            keys.init(store, new char[0]);
            var context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), null, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() {
        api.ifPresent(LocalEndpoint::close);
        port.ifPresent(HttpEndpoint::close);
    }
}
