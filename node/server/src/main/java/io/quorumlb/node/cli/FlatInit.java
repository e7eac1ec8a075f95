package io.quorumlb.node.cli;

import com.google.protobuf.ByteString;
import io.quorumlb.ca.Validity;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.disk.DurableFiles;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.cli.HostControl.Port;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.config.ValueParsers;
import io.quorumlb.proto.v1.ClusterNode;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.JoinOffer;
import io.quorumlb.proto.v1.OfferJoinRequest;
import io.quorumlb.proto.v1.OfferJoinResponse;
import io.quorumlb.text.JoinToken;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Starts a cluster on a flat or routed network, on its first host: creates the CA, configures and starts the node, and invites
 * the other hosts. A repeated command continues, and prints a new token for the hosts that have not joined.
 */
final class FlatInit {
    private final Environment environment;
    private final PrintStream out;
    private final Path file;
    private final Map<InitFlag, List<String>> given;
    private final List<IpAddress> unused;
    private final Optional<WitnessOption> witness;
    private final RoutedOptions routed;
    private final HostAuthority authority;

    FlatInit(
            Environment environment,
            Path file,
            Map<InitFlag, List<String>> given,
            List<IpAddress> unused,
            Optional<WitnessOption> witness,
            RoutedOptions routed) {
        this.routed = routed;
        this.witness = witness;
        this.environment = environment;
        this.out = environment.out();
        this.file = file;
        this.given = given;
        this.unused = unused;
        this.authority = HostAuthority.beside(file);
    }

    /** Returns true if the arguments ask for a flat or routed network, or continue the command that configured one. */
    boolean applies() {
        boolean dedicated = given.containsKey(InitFlag.UPLINK) || given.containsKey(InitFlag.SEGMENT);
        if (dedicated && !unused.isEmpty()) {
            throw new IllegalArgumentException(
                    "--unused is for hosts with one interface, and cannot be combined with --uplink or --segment");
        }
        if (dedicated || !unused.isEmpty()) {
            routed.requireAbsent();
        }
        boolean bareAddresses =
                given.getOrDefault(InitFlag.NODES, List.of()).stream().anyMatch(nodes -> !nodes.contains("="));
        return !dedicated
                && (!unused.isEmpty()
                        || !routed.prefixes().isEmpty()
                        || routed.nodeAs().isPresent()
                        || bareAddresses
                        || FlatNode.existing(environment, file).isPresent());
    }

    ExitCode run() throws IOException, InterruptedException {
        Optional<FlatNode> existing = FlatNode.existing(environment, file);
        FlatNode node = existing.isPresent() ? requireSameCluster(existing.get()) : create();
        if (!node.start()) {
            return ExitCode.OK;
        }
        var wait = new ClusterWait(node);
        SortedMap<NodeId, Port> absent = wait.await();
        wait.report(absent);
        Optional<Segment> segment = node.pendingSegment();
        if (absent.isEmpty()) {
            return ExitCode.OK;
        }
        if (segment.isEmpty()) {
            out.println("To add a reinstalled host again: lbctl node replace ID --address ADDRESS");
        } else if (authority.exists()) {
            invite(node, segment.get(), absent, wait.addresses(absent));
        } else {
            out.printf(
                    "For a new token, run 'lbnode init' on the first host, which needs the CA in %s.%n",
                    authority.directory());
        }
        return ExitCode.OK;
    }

    private <T> Optional<T> value(InitFlag flag, Function<String, T> parser) {
        try {
            return Optional.ofNullable(given.get(flag)).map(List::getLast).map(parser);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("%s: %s".formatted(flag.flag(), e.getMessage()), e);
        }
    }

    private FlatNode create() throws IOException {
        SequencedMap<NodeId, Ipv4Address> forwarders = value(InitFlag.NODES, ClusterPlan::parseNodes)
                .orElseThrow(() -> new IllegalArgumentException(
                        "--nodes ADDRESS,... is missing: the addresses of all hosts, this one first"));
        SortedMap<IpFamily, IpAddress> routers =
                value(InitFlag.NEXT_HOP, InitAnswers::nextHops).orElseGet(TreeMap::new);
        ClusterPlan plan = routed.prefixes().isEmpty()
                ? ClusterPlan.of(forwarders, unused, routers, environment.host().get())
                : ClusterPlan.routed(
                        forwarders, routed.prefixes(), environment.host().get());
        if (!value(InitFlag.NODE, NodeId::new).orElse(plan.self()).equals(plan.self())) {
            throw new IllegalArgumentException(
                    "--node: this host is node %s; to name the nodes, write --nodes ID=ADDRESS,..."
                            .formatted(plan.self()));
        }
        var access =
                new CredentialFiles(value(InitFlag.ACCESS, ValueParsers::path).orElse(InitAnswers.DEFAULT_ACCESS));
        witness.ifPresent(it -> plan.requireRoomFor(it, environment.host().get()));
        SortedMap<NodeId, Ipv4Address> nodes = withWitness(plan.nodes());
        Optional<RoutedUplink> uplink = Optional.empty();
        if (plan.segment().routed()) {
            RoutedAddresses.requireNoHosts(plan.segment(), nodes.values());
            uplink = Optional.of(
                    RoutedUplink.of(plan.link(), forwarders.firstEntry().getValue(), plan.segment(), routers, routed));
        }
        JoinOffer cluster = offer(
                value(InitFlag.CLUSTER, ValueParsers::name).orElse("lb"),
                nodes,
                witness.map(WitnessOption::id).stream().toList(),
                plan.segment());
        ConfigurationWizard.PendingFile pending = FlatNode.prepare(
                environment,
                file,
                access.directory(),
                cluster.toBuilder().setNode(plan.self().value()).build(),
                plan.link(),
                uplink);
        access.requireWritable();
        if (uplink.isEmpty()) {
            AddressCheck.require(environment, plan.link(), plan.segment(), unused, plan.peers(), List.of());
        }
        for (Ipv4Address peer : Stream.concat(plan.peers().stream(), witness.map(WitnessOption::address).stream())
                .toList()) {
            if (environment
                            .control()
                            .connect(peer, pending.configuration().ports().peer())
                    == Port.OPEN) {
                throw new IOException(
                        "nothing was changed: %s already runs a node; to join its cluster, run the 'lbnode join' command that 'lbnode init' or 'lbctl node add' prints there"
                                .formatted(peer));
            }
        }
        describe(plan);
        // Created first, so that it does not get the permissions of the CA's directory.
        DurableFiles.createDirectories(file.toAbsolutePath().resolveSibling(""));
        Validity validity = authority.issue(nodes, Instant.now());
        out.printf("%s: the cluster's CA; back it up and keep it secret%n", authority.directory());
        if (!validity.equals(Validity.UNLIMITED)) {
            out.printf("warning: the nodes' certificates expire with this CA, at %s%n", validity.until());
        }
        if (uplink.isPresent()) {
            new BirdConfiguration(environment).write(uplink.get(), file);
        }
        return FlatNode.write(
                environment,
                pending,
                access,
                authority.offer(plan.self()).mergeFrom(cluster).build());
    }

    private void describe(ClusterPlan plan) {
        for (Segment.Network network : plan.segment().networks()) {
            if (plan.segment().routed()) {
                out.printf("The routers must accept the nodes' host routes in %s.%n", network.prefix());
                continue;
            }
            out.printf(
                    "%s: subnet %s, %s%n",
                    plan.link().name(),
                    network.prefix(),
                    network.router()
                            .map("router %s"::formatted)
                            .orElse("no router (for members in other subnets, name one with --next-hop)"));
        }
        plan.nodes()
                .forEach((id, address) -> out.printf(
                        "  node %s at %s connects to members from %s%n",
                        id,
                        address,
                        String.join(
                                " and ",
                                plan.segment().gateways(id).stream()
                                        .map(IpAddress::toString)
                                        .toList())));
        witness.ifPresent(it -> out.printf(
                "  node %s at %s is a witness: it votes and probes, but forwards nothing%n", it.id(), it.address()));
        WitnessOption.warnIfMissing(withWitness(plan.nodes()).size(), out);
    }

    private SortedMap<NodeId, Ipv4Address> withWitness(Map<NodeId, Ipv4Address> forwarders) {
        return witness.map(it -> it.addTo(forwarders)).orElseGet(() -> new TreeMap<>(forwarders));
    }

    /** Rejects arguments that differ from those of the first run, because they would be ignored. */
    private FlatNode requireSameCluster(FlatNode node) throws IOException {
        new BirdConfiguration(environment).requireAs(routed.nodeAs());
        NodeConfiguration configuration = node.configuration();
        Optional<Segment> segment = node.pendingSegment();
        SortedMap<NodeId, Ipv4Address> forwarders = new TreeMap<>(configuration.nodes());
        forwarders.keySet().removeAll(configuration.witnesses());
        boolean same = value(InitFlag.NODES, ClusterPlan::parseNodes).stream().allMatch(forwarders::equals)
                && witness.stream()
                        .allMatch(it -> configuration.witnesses().contains(it.id())
                                && it.address().equals(configuration.nodes().get(it.id())))
                && value(InitFlag.CLUSTER, ValueParsers::name).stream().allMatch(configuration.clusterId()::equals)
                && value(InitFlag.NEXT_HOP, InitAnswers::nextHops).stream()
                        .flatMap(routers -> routers.values().stream())
                        .allMatch(configuration.uplink().nextHops()::containsValue)
                && (routed.prefixes().isEmpty()
                        || segment
                                .map(it -> it.networks().stream()
                                        .map(Segment.Network::prefix)
                                        .toList())
                                .stream()
                                .allMatch(routed.prefixes()::equals))
                && (unused.isEmpty()
                        || segment.map(ClusterPlan::unused).stream()
                                .allMatch(unused.stream().sorted().toList()::equals));
        if (!same) {
            throw new IOException(
                    "nothing was changed: this host is already node %s of cluster %s, with nodes %s%s. To continue with these, run 'lbnode init' without arguments. %s"
                            .formatted(
                                    configuration.self(),
                                    configuration.clusterId(),
                                    configuration.nodes(),
                                    segment.map(it -> it.routed()
                                                    ? " and the routed prefix " + it.prefixes()
                                                    : " and unused addresses " + ClusterPlan.unused(it))
                                            .orElse(""),
                                    node.startOver()));
        }
        out.printf(
                "This host is already node %s of cluster %s%s.%n",
                configuration.self(),
                configuration.clusterId(),
                segment.isEmpty() && !(unused.isEmpty() && routed.prefixes().isEmpty())
                        ? "; %s is ignored, see 'lbctl segment list'"
                                .formatted(unused.isEmpty() ? RoutedOptions.ROUTED : InitFlag.UNUSED)
                        : "");
        return node;
    }

    /** Returns the part of a join offer that is the same for all nodes. */
    private static JoinOffer offer(
            String cluster, Map<NodeId, Ipv4Address> nodes, Collection<NodeId> witnesses, Segment segment) {
        var offer =
                JoinOffer.newBuilder().setClusterId(cluster).setBootstrap(true).setSegment(ModelCodec.toWire(segment));
        nodes.forEach((id, address) -> offer.addNodes(ClusterNode.newBuilder()
                .setId(id.value())
                .setAddress(address.toString())
                .setWitness(witnesses.contains(id))));
        return offer.build();
    }

    /** Stores one offer for each absent host in the running node, all under one token. */
    private void invite(FlatNode node, Segment segment, SortedMap<NodeId, Port> absent, String hosts)
            throws IOException {
        NodeConfiguration configuration = node.configuration();
        JoinOffer cluster = offer(configuration.clusterId(), configuration.nodes(), configuration.witnesses(), segment);
        JoinToken token = JoinToken.generate();
        OfferJoinResponse stored = OfferJoinResponse.getDefaultInstance();
        for (NodeId id : absent.keySet()) {
            byte[] offer = authority.offer(id).mergeFrom(cluster).build().toByteArray();
            stored = node.api()
                    .call(
                            ControlServiceGrpc.getOfferJoinMethod(),
                            OfferJoinRequest.newBuilder()
                                    .setName(token.name())
                                    .setAddress(
                                            String.valueOf(configuration.nodes().get(id)))
                                    .setLocked(ByteString.copyFrom(token.encrypt(offer)))
                                    .build());
        }
        out.printf(
                "%nWithin %d minutes, run this as root on %s:%n%n  lbnode join %s%s/%s%s%n%nFor a new token, run 'lbnode init' here again.%n",
                TimeUnit.SECONDS.toMinutes(stored.getSeconds()),
                hosts,
                configuration.address(),
                stored.getPort() == JoinClient.PORT ? "" : ":" + stored.getPort(),
                token,
                segment.routed() ? nodeAsOption() : "");
    }

    /** Returns the option that gives a joining node the AS number of this one; empty for the default. */
    private String nodeAsOption() throws IOException {
        Optional<Long> configured = new BirdConfiguration(environment).nodeAs();
        return routed.nodeAs()
                .or(() -> configured)
                .filter(number -> number != RoutedOptions.DEFAULT_AS)
                .map(number -> " %s %d".formatted(RoutedOptions.NODE_AS, number))
                .orElse("");
    }
}
