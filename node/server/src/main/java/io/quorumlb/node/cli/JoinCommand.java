package io.quorumlb.node.cli;

import io.quorumlb.consensus.raft.LogStart;
import io.quorumlb.disk.DurableFiles;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.config.ValueParsers;
import io.quorumlb.node.runtime.LogDirectory;
import io.quorumlb.proto.v1.JoinOffer;
import io.quorumlb.text.JoinToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code lbnode join}. It takes the options of {@link InitFlag}. */
@Command(
        name = "join",
        description = {
            "Configure this host as a node that was added with 'lbctl node add'.",
            "Fetches the node's ID, certificate and peers from the cluster, then writes FILE as 'lbnode init' does."
        },
        footer = {
            "  lbnode join 172.30.0.11/TOKEN \\",
            "    --uplink eno2=192.0.2.14/24 --segment servers=eno3=10.20.0.14/24 --next-hop 192.0.2.1"
        })
final class JoinCommand implements NodeCommand {
    /** The flags that the join offer supplies. The command line may override them. */
    static final Set<InitFlag> FROM_OFFER = Set.of(InitFlag.NODE, InitFlag.CLUSTER, InitFlag.NODES);

    private static final String GROUP = "quorumlb";

    /** Marks the files of an incomplete join, which a repeated command may overwrite. */
    private static final String UNFINISHED = "join-unfinished";

    private static final String OFFER = "join-offer";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            index = "0",
            paramLabel = "ADDRESS/TOKEN",
            description =
                    "As printed by 'lbctl node add'. ADDRESS is a running node, with :PORT if its HTTP API port is not 7403.")
    private String target = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "FILE", description = FILE_DESCRIPTION)
    private Path file = Path.of(DEFAULT_FILE);

    @Override
    public ExitCode run(Environment environment) throws IOException, InterruptedException {
        if (!target.contains("/")) {
            throw new IllegalArgumentException("expected ADDRESS/TOKEN, as printed by 'lbctl node add'");
        }
        int slash = target.lastIndexOf('/');
        var token = new JoinToken(target.substring(slash + 1));
        Map<InitFlag, List<String>> given = InitFlag.given(spec);
        Path access =
                ValueParsers.path(given.getOrDefault(InitFlag.ACCESS, List.of(InitAnswers.DEFAULT_ACCESS.toString()))
                        .getLast());
        Path unfinished = access.resolve(UNFINISHED);
        if (!Files.exists(unfinished)) {
            for (String name : List.of("node.crt", "node.key", "ca.crt")) {
                requireAbsent(access.resolve(name));
            }
        }
        JoinOffer offer = JoinClient.fetch(target.substring(0, slash), token, access.resolve(OFFER));
        String nodes = offer.getNodesList().stream()
                .map(node -> node.getId() + "=" + node.getAddress())
                .collect(Collectors.joining(","));
        given.putIfAbsent(InitFlag.NODE, List.of(offer.getNode()));
        given.putIfAbsent(InitFlag.CLUSTER, List.of(offer.getClusterId()));
        given.putIfAbsent(InitFlag.NODES, List.of(nodes));
        given.putIfAbsent(InitFlag.ACCESS, List.of(access.toString()));
        var wizard = new ConfigurationWizard(environment);
        ConfigurationWizard.PendingFile pending = wizard.prepare(file, given);
        NodeConfiguration configuration = pending.configuration();
        Path log = environment.root().resolve(Path.of("/").relativize(configuration.log()));
        LogDirectory.create(log, LogStart.JOIN);
        copyParentOwner(log);
        if (!offer.getCertificate().isEmpty()) {
            DurableFiles.createDirectories(access);
            DurableFiles.replace(unfinished, new byte[0]);
            writeCredential(access, "node.crt", offer.getCertificate(), "rw-r--r--");
            writeCredential(access, "node.key", offer.getKey(), "rw-r-----");
            writeCredential(access, "ca.crt", offer.getAuthority(), "rw-r--r--");
        }
        // Written last, because this file marks the join as complete.
        wizard.write(pending);
        Files.deleteIfExists(unfinished);
        Files.deleteIfExists(access.resolve(OFFER));
        environment
                .out()
                .printf(
                        "%s: node %s joins cluster %s%n  next: run lbnode setup %s, then start the node%n",
                        file, configuration.self(), configuration.clusterId(), file);
        return ExitCode.OK;
    }

    private static void requireAbsent(Path file) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(
                    "%s already exists and was not changed: move it away, or choose another directory with --access"
                            .formatted(file));
        }
    }

    /**
     * Writes a credential file. The controller does not run as root, so the file gets the group that the package
     * creates.
     */
    private static void writeCredential(Path directory, String name, String text, String permissions)
            throws IOException {
        Path file = directory.resolve(name);
        Files.deleteIfExists(file);
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, text);
        for (Path path : List.of(directory, file)) {
            try {
                GroupPrincipal group = directory
                        .getFileSystem()
                        .getUserPrincipalLookupService()
                        .lookupPrincipalByGroupName(GROUP);
                Files.getFileAttributeView(path, PosixFileAttributeView.class).setGroup(group);
            } catch (UserPrincipalNotFoundException _) {
                // Not installed from a package: the operator sets the permissions.
            }
        }
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
        DurableFiles.force(file);
        DurableFiles.forceName(file);
    }

    private static void copyParentOwner(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null) {
            PosixFileAttributes owner = Files.readAttributes(parent, PosixFileAttributes.class);
            try (var files = Files.walk(directory)) {
                for (Path path : files.toList()) {
                    var view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
                    view.setOwner(owner.owner());
                    view.setGroup(owner.group());
                }
            }
        }
    }
}
