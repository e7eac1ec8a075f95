package io.quorumlb.node.cli;

import io.quorumlb.consensus.raft.LogStart;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.config.ValueParsers;
import io.quorumlb.node.runtime.LogDirectory;
import io.quorumlb.proto.v1.JoinOffer;
import io.quorumlb.text.JoinToken;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code lbnode join}. It takes the options of {@link InitFlag}. */
@Command(
        name = "join",
        description = {
            "Join a cluster with the token that 'lbnode init' or 'lbctl node add' has printed.",
            "Fetches the node's ID, certificate and peers from the cluster and writes FILE. On a flat or routed network it also"
                    + " starts the node and waits for the cluster; run it again to continue after an error. With"
                    + " dedicated interfaces it takes the options of 'lbnode init'."
        },
        footer = {
            "  lbnode join 192.0.2.11/TOKEN",
            "  lbnode join 192.0.2.11/TOKEN --unused 192.0.2.18",
            "  lbnode join 192.0.2.11/TOKEN --directory ~/witness",
            "  lbnode join 172.30.0.11/TOKEN \\",
            "    --uplink eno2=192.0.2.14/24 --segment servers=eno3=10.20.0.14/24 --next-hop 192.0.2.1"
        })
final class JoinCommand implements NodeCommand {
    /** The flags that the join offer supplies. The command line may override them. */
    static final Set<InitFlag> FROM_OFFER = Set.of(InitFlag.NODE, InitFlag.CLUSTER, InitFlag.NODES);

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            index = "0",
            paramLabel = "ADDRESS/TOKEN",
            description =
                    "As printed by 'lbnode init' or 'lbctl node add'. ADDRESS is a running node, with :PORT if its HTTP API port is not 7403.")
    private String target = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "FILE", description = FILE_DESCRIPTION)
    private Path file = Path.of(DEFAULT_FILE);

    @Option(
            names = InitFlag.UNUSED,
            split = ",",
            hideParamSyntax = true,
            paramLabel = "ADDRESS,...",
            description = "For a node that is added on a flat network: one unused address per address family, from"
                    + " which it connects to members. They are checked by ARP and NDP.")
    private List<String> unused = new ArrayList<>();

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description = "For a witness that runs without root and systemd: keep node.yaml, the keys, the data and the"
                    + " API socket in DIR.")
    private Optional<Path> home = Optional.empty();

    @Option(names = RoutedOptions.NODE_AS, paramLabel = "NUMBER", description = RoutedOptions.NODE_AS_HELP)
    private Optional<String> nodeAs = Optional.empty();

    @Override
    public ExitCode run(Environment environment) throws IOException, InterruptedException {
        if (!target.contains("/")) {
            throw new IllegalArgumentException(
                    "expected ADDRESS/TOKEN, as printed by 'lbnode init' or 'lbctl node add'");
        }
        int slash = target.lastIndexOf('/');
        var token = new JoinToken(target.substring(slash + 1));
        var inviter = JoinClient.of(target.substring(0, slash));
        Map<InitFlag, List<String>> given = InitFlag.given(spec);
        RoutedOptions routed = RoutedOptions.parse(Optional.empty(), nodeAs);
        var flat = new FlatJoin(environment, inviter, InitFlag.unused(unused), routed);
        boolean dedicated = given.containsKey(InitFlag.UPLINK) || given.containsKey(InitFlag.SEGMENT);
        home = home.map(directory -> directory.toAbsolutePath().normalize());
        home.ifPresent(directory -> {
            file = file.equals(Path.of(DEFAULT_FILE)) ? directory.resolve("node.yaml") : file;
            given.putIfAbsent(
                    InitFlag.ACCESS, List.of(directory.resolve("access").toString()));
        });
        Optional<FlatNode> existing = FlatNode.existing(environment, file);
        if (existing.isPresent() && !dedicated) {
            return flat.resume(existing.get(), routers(given));
        }
        ConfigurationWizard.requireUnused(file);
        var access = new CredentialFiles(
                ValueParsers.path(given.getOrDefault(InitFlag.ACCESS, List.of(InitAnswers.DEFAULT_ACCESS.toString()))
                        .getLast()));
        access.requireWritable();
        JoinOffer offer = inviter.fetch(token, environment.host().get().addresses(), access.offer());
        boolean witness = OfferedNodes.of(offer).isWitness();
        if (witness ? !unused.isEmpty() : home.isPresent()) {
            throw new IllegalArgumentException(
                    witness
                            ? "--unused does not apply: node %s is a witness".formatted(offer.getNode())
                            : "--directory applies only to a witness, and node %s forwards traffic"
                                    .formatted(offer.getNode()));
        }
        boolean ownRouter = !witness && offer.getSegment().getRouted();
        // The command that 'lbnode init' prints for all hosts may have the option, so a witness ignores it.
        if (nodeAs.isPresent() && !witness && (!ownRouter || dedicated)) {
            throw new IllegalArgumentException(
                    "--node-as applies only to a node on a routed network, without --uplink and --segment");
        }
        if (witness || offer.getBootstrap() || (offer.hasSegment() && !dedicated)) {
            given.keySet().stream()
                    .filter(flag -> flag != InitFlag.ACCESS && !(ownRouter && flag == InitFlag.NEXT_HOP))
                    .findFirst()
                    .ifPresent(flag -> {
                        throw new IllegalArgumentException("%s does not apply: %s, and the token supplies the settings"
                                .formatted(
                                        flag.flag(),
                                        witness
                                                ? "this node is a witness"
                                                : "this cluster is on a %s network"
                                                        .formatted(ownRouter ? "routed" : "flat")));
                    });
            return witness
                    ? flat.joinAsWitness(offer, file, access, home)
                    : flat.join(offer, file, access, routers(given));
        }
        if (!unused.isEmpty()) {
            throw new IllegalArgumentException(
                    "--unused applies only to a node whose address is in a segment, without --uplink and --segment");
        }
        return joinDedicated(environment, offer, given, access);
    }

    private static Map<IpFamily, IpAddress> routers(Map<InitFlag, List<String>> given) {
        List<String> named = given.get(InitFlag.NEXT_HOP);
        try {
            return named == null ? Map.of() : InitAnswers.nextHops(named.getLast());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("--next-hop: " + e.getMessage(), e);
        }
    }

    private ExitCode joinDedicated(
            Environment environment, JoinOffer offer, Map<InitFlag, List<String>> given, CredentialFiles access)
            throws IOException {
        String nodes = offer.getNodesList().stream()
                .map(node -> node.getId() + "=" + node.getAddress())
                .collect(Collectors.joining(","));
        given.putIfAbsent(InitFlag.NODE, List.of(offer.getNode()));
        given.putIfAbsent(InitFlag.CLUSTER, List.of(offer.getClusterId()));
        given.putIfAbsent(InitFlag.NODES, List.of(nodes));
        given.putIfAbsent(InitFlag.ACCESS, List.of(access.directory().toString()));
        var wizard =
                new ConfigurationWizard(environment, environment.host().get().joining(offer));
        ConfigurationWizard.PendingFile pending = wizard.prepare(
                file,
                given,
                template -> template.withWitnesses(OfferedNodes.of(offer).witnesses()));
        NodeConfiguration configuration = pending.configuration();
        prepareLog(environment, configuration);
        if (!offer.getCertificate().isEmpty()) {
            access.write(offer);
        }
        // Written last, because this file marks the join as complete.
        wizard.write(pending);
        access.finish();
        environment
                .out()
                .printf(
                        "%s: node %s joins cluster %s%n  next: run lbnode setup %s, then start the node%n",
                        file, configuration.self(), configuration.clusterId(), file);
        return ExitCode.OK;
    }

    /** Prepares the Raft log directory of a node that joins a running cluster, and so must never bootstrap one. */
    static void prepareLog(Environment environment, NodeConfiguration configuration) throws IOException {
        Path log = environment.resolve(configuration.log());
        LogDirectory.create(log, LogStart.JOIN);
        DataOwner.restore(log);
    }
}
