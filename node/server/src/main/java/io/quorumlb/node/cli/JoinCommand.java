package io.quorumlb.node.cli;

import io.quorumlb.consensus.raft.LogStart;
import io.quorumlb.disk.DurableFiles;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.config.ValueParsers;
import io.quorumlb.node.runtime.LogDirectory;
import io.quorumlb.proto.v1.JoinOffer;
import io.quorumlb.text.JoinToken;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Implements {@code lbnode join}, which configures this host as a node that was added with {@code lbctl node add}. */
final class JoinCommand {
    /** How it is called. */
    static final String USAGE = """
            usage: lbnode join ADDRESS/TOKEN [FILE]   make this machine the node that 'lbctl node add' has announced; ADDRESS
                                                      is that of a node, with :PORT if it is not 7403
            It gets the node's certificate and the other nodes from there, and writes FILE as 'lbnode init' does, which has the
            options for this machine's network: --uplink, --segment, --next-hop; and --access.""";

    private static final String ACCESS = "--access";
    private static final Path DEFAULT_ACCESS = Path.of("/etc/quorumlb/access");
    private static final String GROUP = "quorumlb";

    /** Marks the files of an incomplete join, which a repeated command may overwrite. */
    private static final String UNFINISHED = "join-unfinished";

    private static final String OFFER = "join-offer";

    private final InitCommand init;
    private final PrintStream out;
    private final Path root;

    /**
     * Creates the command.
     *
     * @param root the file system root under which the Raft log is created
     */
    JoinCommand(InitCommand init, PrintStream out, Path root) {
        this.init = init;
        this.out = out;
        this.root = root;
    }

    /**
     * Runs the command.
     *
     * @throws IllegalArgumentException if the arguments are invalid
     * @throws IOException if there is no join offer, or a file exists or cannot be written
     */
    void run(List<String> arguments) throws IOException, InterruptedException {
        if (arguments.isEmpty()
                || arguments.getFirst().startsWith("-")
                || !arguments.getFirst().contains("/")) {
            throw new IllegalArgumentException("ADDRESS/TOKEN expected first, as 'lbctl node add' has said it");
        }
        String target = arguments.getFirst();
        int slash = target.lastIndexOf('/');
        var token = new JoinToken(target.substring(slash + 1));
        List<String> rest = arguments.subList(1, arguments.size());
        Path access = access(rest);
        Path unfinished = access.resolve(UNFINISHED);
        if (!Files.exists(unfinished)) {
            for (String name : List.of("node.crt", "node.key", "ca.crt")) {
                requireAbsent(access.resolve(name));
            }
        }
        JoinOffer offer = JoinClient.fetch(target.substring(0, slash), token, access.resolve(OFFER));
        List<String> line = new ArrayList<>(List.of(
                "--node",
                offer.getNode(),
                "--cluster",
                offer.getClusterId(),
                "--nodes",
                offer.getNodesList().stream()
                        .map(node -> node.getId() + "=" + node.getAddress())
                        .collect(Collectors.joining(",")),
                ACCESS,
                access.toString()));
        line.addAll(rest);
        InitCommand.PendingFile pending = init.prepare(line);
        NodeConfiguration configuration = pending.configuration();
        Path log = root.resolve(Path.of("/").relativize(configuration.log()));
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
        init.write(pending);
        Files.deleteIfExists(unfinished);
        Files.deleteIfExists(access.resolve(OFFER));
        out.printf(
                "%s: node %s joins cluster %s%n  next: run lbnode setup %s, then start the node%n",
                pending.file(), configuration.self(), configuration.clusterId(), pending.file());
    }

    private static Path access(List<String> arguments) {
        int at = arguments.indexOf(ACCESS);
        return at >= 0 && at + 1 < arguments.size() ? ValueParsers.path(arguments.get(at + 1)) : DEFAULT_ACCESS;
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
