package io.quorumlb.node.cli;

import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.raft.StoppedLog;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.config.ConfigurationException;
import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.ConfigurationTemplate;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.runtime.InitialSegment;
import io.quorumlb.node.setup.SharedLink;
import io.quorumlb.proto.v1.JoinOffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A host that is configured as a node on a flat or routed network, or as a witness. {@code init} and {@code join} both end with one. */
record FlatNode(Environment environment, Path file, NodeConfiguration configuration) {
    /** Returns the node that an earlier command configured; empty if the file is missing or of another kind. */
    static Optional<FlatNode> existing(Environment environment, Path file) {
        try {
            return Optional.of(ConfigurationFile.load(file))
                    .filter(configuration -> configuration.isWitness()
                            || segmentOfUplink(configuration).isPresent())
                    .map(configuration -> new FlatNode(environment, file, configuration));
        } catch (ConfigurationException _) {
            return Optional.empty();
        }
    }

    /** Only a shared link can be both uplink and segment. */
    private static Optional<String> segmentOfUplink(NodeConfiguration configuration) {
        return configuration.segments().entrySet().stream()
                .filter(segment ->
                        segment.getValue().equals(configuration.uplink().attachment()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Returns the name of the segment that describes the network. */
    String segmentName() {
        return segmentOfUplink(configuration).orElseThrow();
    }

    /**
     * Checks that this host can be the node of an offer, and returns its configuration without writing anything.
     *
     * @param routed present if the offer's segment is routed
     */
    static ConfigurationWizard.PendingFile prepare(
            Environment environment,
            Path file,
            Path access,
            JoinOffer offer,
            FlatLink link,
            Optional<RoutedUplink> routed)
            throws IOException {
        Segment segment = ModelCodec.fromWire(offer.getSegment());
        OfferedNodes nodes = OfferedNodes.of(offer);
        SortedMap<IpFamily, IpAddress> routers = new TreeMap<>();
        segment.networks().forEach(it -> it.router().ifPresent(router -> routers.put(router.family(), router)));
        routed.ifPresent(uplink -> routers.putAll(uplink.routers()));
        ConfigurationTemplate template = ConfigurationTemplate.shared(
                        nodes.self(),
                        offer.getClusterId(),
                        nodes.addresses(),
                        segment.name(),
                        link.name(),
                        routers,
                        access,
                        environment.host().get().joining(offer).kernelDatapath())
                .withWitnesses(nodes.witnesses());
        ConfigurationWizard.PendingFile pending =
                ConfigurationWizard.prepare(file, routed.isPresent() ? template.withBgp() : template);
        if (routed.isPresent()) {
            new BirdConfiguration(environment).requireInstalled();
        }
        Optional<String> obstacle = environment.control().obstacle(new SharedLink(segment.name(), link.name()));
        if (obstacle.isPresent()) {
            throw new IOException("nothing was changed: " + obstacle.get());
        }
        requireNoEarlierLog(environment, pending, offer);
        return pending;
    }

    /** Fails if the first nodes of a new cluster would start with the Raft log of another. */
    static void requireNoEarlierLog(Environment environment, ConfigurationWizard.PendingFile pending, JoinOffer offer)
            throws IOException {
        Path log = environment.resolve(pending.configuration().log());
        if (offer.getBootstrap() && StoppedLog.exists(log)) {
            throw new IOException(
                    "nothing was changed: %s holds the Raft log of an earlier cluster; stop that node and move the directory away"
                            .formatted(log));
        }
    }

    /** Writes the node's files. The configuration comes last, so an interrupted command can be repeated. */
    static FlatNode write(
            Environment environment, ConfigurationWizard.PendingFile pending, CredentialFiles access, JoinOffer offer)
            throws IOException {
        var node = new FlatNode(environment, pending.file(), pending.configuration());
        if (offer.getBootstrap()) {
            InitialSegment.write(node.data(), ModelCodec.fromWire(offer.getSegment()));
        } else {
            JoinCommand.prepareLog(environment, pending.configuration());
        }
        access.write(offer);
        new ConfigurationWizard(environment).write(pending);
        access.finish();
        return node;
    }

    private Path data() {
        return environment.resolve(configuration.data());
    }

    /** Returns the segment of a cluster that has not formed yet. */
    Optional<Segment> pendingSegment() throws IOException {
        return InitialSegment.pending(data());
    }

    /** Returns the instructions for discarding this node, to end an error message. */
    String startOver() {
        return "To start over and lose this node's data: stop quorumlb-node, run 'lbnode setup --undo', and delete %s and %s"
                .formatted(file.toAbsolutePath().resolveSibling("*"), configuration.data());
    }

    /** Returns the node's API. */
    LocalNode api() throws IOException {
        return new LocalNode(environment.resolve(configuration
                .socket()
                .orElseThrow(() -> new IOException(
                        "%s turns the API socket off, which this command needs: remove 'socket: off' and restart the node"
                                .formatted(file)))));
    }

    /** Starts the node unless it runs. Returns false, after printing the next step, if the operator has to do that. */
    boolean start() throws IOException {
        if (environment.control().start(file, configuration, environment.out()) || Files.exists(api().socket())) {
            return true;
        }
        environment
                .out()
                .printf(
                        "No systemd service runs this file. Next: %sstart 'lbnode %s', and repeat this command.%n",
                        configuration.isWitness() ? "" : "run 'lbnode setup %s', ".formatted(file), file);
        return false;
    }
}
