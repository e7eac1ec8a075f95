package io.quorumlb.node.cli;

import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.access.AccessSettings;
import io.quorumlb.node.config.ConfigurationTemplate;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.proto.v1.JoinOffer;
import io.quorumlb.text.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Joins a cluster on a flat or routed network, or any cluster as a witness: checks this host against the offer's segment, then configures and starts the node.
 * A repeated command continues.
 *
 * @param inviter the node that the join command names
 * @param unused this node's unused addresses, if it was added to a running cluster and has inherited none
 */
record FlatJoin(Environment environment, JoinClient inviter, List<IpAddress> unused, RoutedOptions routed) {
    /**
     * Configures this host from an offer, and starts it.
     *
     * @param routers those that the operator has named, on a routed network
     */
    ExitCode join(JoinOffer offer, Path file, CredentialFiles access, Map<IpFamily, IpAddress> routers)
            throws IOException, InterruptedException {
        Segment segment = ModelCodec.fromWire(offer.getSegment());
        OfferedNodes nodes = OfferedNodes.of(offer);
        if (segment.routed()) {
            return joinRouted(offer, file, access, routers);
        }
        NodeId self = nodes.self();
        FlatLink link = link(nodes.address(), segment);
        requireValidNow(offer);
        ConfigurationWizard.PendingFile pending =
                FlatNode.prepare(environment, file, access.directory(), offer, link, Optional.empty());
        if (offer.getBootstrap()) {
            AddressCheck.require(
                    environment, link, segment, segment.gateways(self), List.of(), nodes.otherForwarders());
        }
        if (segment.gateways(self).isEmpty()) {
            requireUnused(link, segment);
        }
        return start(FlatNode.write(environment, pending, access, offer));
    }

    private ExitCode joinRouted(JoinOffer offer, Path file, CredentialFiles access, Map<IpFamily, IpAddress> routers)
            throws IOException, InterruptedException {
        Segment segment = ModelCodec.fromWire(offer.getSegment());
        if (!unused.isEmpty()) {
            throw new IllegalArgumentException(
                    "--unused does not apply: this cluster is on a routed network, and assigns the addresses from "
                            + segment.prefixes());
        }
        Ipv4Address address = OfferedNodes.of(offer).address();
        FlatLink link = link(address);
        RoutedUplink uplink = RoutedUplink.of(link, address, segment, routers, routed);
        requireValidNow(offer);
        ConfigurationWizard.PendingFile pending =
                FlatNode.prepare(environment, file, access.directory(), offer, link, Optional.of(uplink));
        new BirdConfiguration(environment).write(uplink, file);
        return start(FlatNode.write(environment, pending, access, offer));
    }

    /**
     * Configures this host as the witness of an offer, and starts it. It may be in any network.
     *
     * @param home the directory of its data; empty for the system's directories
     */
    ExitCode joinAsWitness(JoinOffer offer, Path file, CredentialFiles access, Optional<Path> home)
            throws IOException, InterruptedException {
        OfferedNodes nodes = OfferedNodes.of(offer);
        var _ = link(nodes.address());
        requireValidNow(offer);
        ConfigurationWizard.PendingFile pending = ConfigurationWizard.prepare(
                file,
                ConfigurationTemplate.witness(
                        nodes.self(),
                        offer.getClusterId(),
                        nodes.addresses(),
                        nodes.witnesses(),
                        access.directory(),
                        home));
        FlatNode.requireNoEarlierLog(environment, pending, offer);
        return start(FlatNode.write(environment, pending, access, offer));
    }

    /** Continues on a host that an earlier command configured. */
    ExitCode resume(FlatNode node, Map<IpFamily, IpAddress> routers) throws IOException, InterruptedException {
        NodeConfiguration configuration = node.configuration();
        String already =
                "this host is already node %s of cluster %s".formatted(configuration.self(), configuration.clusterId());
        if (inviter.host().equals(configuration.address().toString())) {
            throw new IOException(
                    "%s, and has issued the token: run the command on the hosts that join".formatted(already));
        }
        if (configuration.access() instanceof AccessSettings.Secured secured
                && !inviter.isSignedBy(secured.clientCa())) {
            throw new IOException("nothing was changed: %s, and %s belongs to a cluster with another CA. %s"
                    .formatted(already, inviter.host(), node.startOver()));
        }
        if (!configuration.isWitness()) {
            new BirdConfiguration(environment).requireAs(routed.nodeAs());
            if (!configuration.uplink().nextHops().values().containsAll(routers.values())) {
                throw new IOException(
                        "nothing was changed: %s, with the next hops %s; for --next-hop %s, edit node.yaml and bird.conf, and restart both services"
                                .formatted(
                                        already,
                                        configuration.uplink().nextHops().values(),
                                        routers.values()));
            }
        }
        environment.out().printf("Continuing: %s.%n", already);
        return start(node);
    }

    private FlatLink link(Ipv4Address address) throws IOException {
        HostFacts host = environment.host().get();
        return FlatLink.of(host, address)
                .orElseThrow(
                        () -> new IOException("nothing was changed: the token is for the host %s, but this host has %s"
                                .formatted(address, host.addresses())));
    }

    private FlatLink link(Ipv4Address address, Segment segment) throws IOException {
        FlatLink link = link(address);
        for (Segment.Network network : segment.networks()) {
            IpPrefix prefix = network.prefix();
            if (!link.addressIn(prefix).flatMap(link::subnet).equals(Optional.of(prefix))) {
                throw new IOException(
                        "nothing was changed: the cluster's subnet is %s, but this host has %s; give it an address in that subnet, with the same prefix length, and repeat this command. %s"
                                .formatted(prefix, link, ClusterPlan.ROUTED_HINT));
            }
        }
        return link;
    }

    /** A node with a wrong clock would reject the certificates of its peers. */
    private static void requireValidNow(JoinOffer offer) throws IOException {
        X509Certificate certificate;
        try {
            certificate = Pem.certificates(offer.getCertificate().getBytes(StandardCharsets.US_ASCII))
                    .getFirst();
        } catch (GeneralSecurityException e) {
            throw new IOException("the join offer has no certificate: " + e.getMessage(), e);
        }
        Instant now = Instant.now();
        Instant from = certificate.getNotBefore().toInstant();
        Instant until = certificate.getNotAfter().toInstant();
        if (now.isBefore(from) || now.isAfter(until)) {
            throw new IOException(
                    "nothing was changed: this host's clock shows %s, but its certificate is valid from %s to %s; set the clock and repeat this command"
                            .formatted(now, from, until));
        }
    }

    private void requireUnused(FlatLink link, Segment segment) throws IOException {
        List<IpPrefix> prefixes =
                segment.networks().stream().map(Segment.Network::prefix).toList();
        if (!unused.stream()
                .sorted()
                .map(IpAddress::family)
                .toList()
                .equals(prefixes.stream().map(IpPrefix::family).toList())) {
            throw new IllegalArgumentException(
                    "--unused: expected one unused address in %s, from which this node connects to members"
                            .formatted(prefixes.size() == 1 ? segment.prefixes() : "each of " + segment.prefixes()));
        }
        for (IpAddress address : unused) {
            IpPrefix prefix = segment.network(address.family()).orElseThrow().prefix();
            ClusterPlan.requireHostAddress(InitFlag.UNUSED, address, prefix, link);
        }
        AddressCheck.require(environment, link, segment, unused, List.of(), List.of());
    }

    private ExitCode start(FlatNode node) throws IOException, InterruptedException {
        if (!node.start()) {
            return ExitCode.OK;
        }
        var wait = new ClusterWait(node);
        for (Ipv4Address address : node.configuration().nodes().values()) {
            if (address.toString().equals(inviter.host())) {
                wait.requireOpen(address);
            }
        }
        if (!node.configuration().isWitness()) {
            ensureGateways(node, wait);
        }
        wait.report(wait.await());
        return ExitCode.OK;
    }

    /** Gives an added node its gateway addresses, unless it has some. */
    private void ensureGateways(FlatNode node, ClusterWait wait) throws IOException, InterruptedException {
        NodeId self = node.configuration().self();
        var committed = new CommittedSegment(node, wait);
        Optional<Segment> pending = node.pendingSegment();
        Segment segment = pending.isPresent() ? pending.get() : committed.read();
        if (segment.gateways(self).isEmpty() && segment.routed()) {
            committed.addGateways(RoutedAddresses::next);
        } else if (segment.gateways(self).isEmpty()) {
            requireUnused(link(node.configuration().address(), segment), segment);
            committed.addGateways(_ -> unused);
        } else if (!segment.gateways(self).containsAll(unused)) {
            environment.out().printf("warning: --unused is ignored; node %s has %s%n", self, segment.gateways(self));
        }
    }
}
