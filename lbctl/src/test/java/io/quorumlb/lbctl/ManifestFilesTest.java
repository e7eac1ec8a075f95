package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.Pool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads manifests from several files and from directories. */
class ManifestFilesTest {
    private final FakeNode node = new FakeNode();

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private Path directory;

    @AfterEach
    void close() {
        node.close();
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).resolveSibling(""));
        return Files.writeString(directory.resolve(name), text);
    }

    private static String pool(String name) {
        return "pools: [{name: %s}]".formatted(name);
    }

    private List<Pool> sent(String files) {
        var _ = node.answers("Apply", ApplyResponse.getDefaultInstance());
        CommandResult.at(node, "diff " + files).endsWith(ExitCode.SUCCESS);
        return ((ApplyRequest) node.onlyRequest()).getSite().getPoolsList();
    }

    private CommandResult rejected(String arguments) {
        CommandResult result = CommandResult.at(node, "apply " + arguments).endsWith(ExitCode.USAGE);
        assertEquals(List.of(), node.requests());
        return result;
    }

    @Test
    void everyVisibleManifestIsSentOnceInOneRequest() throws IOException {
        Path repeated = write("lb/b.YML", "\ufeff" + pool("b") + "\r\n");
        write("lb/a/deep/x.yaml", pool("a"));
        write("lb/c.json", "{\"pools\": [{\"name\": \"c\"}]}");
        for (String ignored : List.of("lb/.hidden.yaml", "lb/.github/ci.yaml", "lb/b.yaml~", "lb/README.md")) {
            write(ignored, "not a manifest");
        }
        Files.createSymbolicLink(directory.resolve("lb/d.yaml"), write("linked", pool("d")));
        Files.createSymbolicLink(directory.resolve("lb/loop"), directory.resolve("lb"));

        List<Pool> pools = sent("-f %s/lb -f %s %s".formatted(directory, repeated, write("e.txt", pool("e"))));

        assertEquals(
                List.of("a", "b", "c", "d", "e"),
                pools.stream().map(Pool::getName).toList());
    }

    @Test
    void secretIsRelativeToItsOwnFile() throws IOException {
        for (String name : List.of("a", "b")) {
            write(name + "/pool.yaml", "pools: [{name: %s, monitor: {headers: {Key: {file: key}}}}]".formatted(name));
            write(name + "/key", name + "-secret\n");
        }

        assertEquals(
                List.of("a-secret", "b-secret"),
                sent(directory.toString()).stream()
                        .map(pool -> pool.getMonitor().getHeadersOrThrow("Key"))
                        .toList());
    }

    @Test
    void errorsNameTheirFilesAndADuplicateNamesBoth() throws IOException {
        Path first = write("a.yaml", "# first\n" + pool("web"));
        Path broken = write("b.yaml", "pools:\n\t- name: x\n");
        Path second = write("c.yaml", "\n\n" + pool("web"));

        rejected("-f " + directory)
                .prints(broken + ":2: ")
                .prints("%s:3: pools[web]: is already defined in %s:2".formatted(second, first));
    }

    @Test
    void whatPruningCouldMistakeForADeletionIsRejected() throws IOException {
        Path manifest = write("lb/a.yaml", pool("a"));
        Path empty = Files.createDirectory(directory.resolve("empty"));
        rejected("--prune -f %s -f %s".formatted(manifest, empty)).prints("the directory has no *.yaml");
        rejected("--prune -f %s -f %s".formatted(manifest, write("b.yaml", "\n")))
                .prints("b.yaml: the file is empty");

        Files.createSymbolicLink(directory.resolve("lb/teams"), directory.resolve("missing"));
        rejected("--prune -f %s/lb".formatted(directory)).prints("check the link");
    }
}
