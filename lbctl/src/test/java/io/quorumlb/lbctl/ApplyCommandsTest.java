package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import io.grpc.Status;
import io.quorumlb.client.manifest.ManifestReader;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.StandardOutput;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.ExportResponse;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.MissingProof;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApplyCommandsTest {
    private static final ApplyResponse NOTHING =
            ApplyResponse.newBuilder().setRevision(7).build();

    private final FakeNode node = new FakeNode();

    @TempDir
    @SuppressWarnings("NullAway.Init") // set before each test
    private Path directory;

    private String file = "";

    @BeforeEach
    void write() throws IOException {
        Path path = directory.resolve("site.yaml");
        Files.writeString(path, "pools:\n- name: web\n  slots: 1024\n");
        file = path.toString();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static ApplyResponse response() {
        try {
            return TextFormat.parse("""
                    revision: 7
                    changes { kind: OBJECT_KIND_SEGMENT name: "p2" verb: CHANGE_VERB_CREATE }
                    changes { kind: OBJECT_KIND_MEMBER name: "web/be1" verb: CHANGE_VERB_SET details: "weight 1 -> 2" }
                    pools { pool: "web" generation: 4 listeners: "www"
                      holds { code: "disruption-held" detail: "too many" }
                      unguarded { number: 5 reason: "be1 reweighted" moved: 200 collateral: 3 connections_stay: true }
                      members { member: "be1" before: 512 after: 700 gained: 194 lost: 6 collateral: 0 }
                      members { member: "be2" before: 512 after: 324 gained: 6 lost: 194 collateral: 3 } }
                    """, ApplyResponse.class);
        } catch (TextFormat.ParseException e) {
            throw new IllegalStateException(e);
        }
    }

    private ApplyRequest requested() {
        return (ApplyRequest) node.requests().getLast();
    }

    @Test
    void applyPrintsItsChanges() {
        node.answers("Apply", response().toBuilder().clearPools().build())
                .answers("ListServices", ListServicesResponse.getDefaultInstance());
        CommandResult.at(node, "apply -f " + file + " --prune --expected-revision 6")
                .endsWith(ExitCode.SUCCESS)
                .writes("create segment p2\nset member web/be1: weight 1 -> 2\n2 changes, revision 7\n");
        assertEquals("web", requested().getSite().getPools(0).getName());
        assertTrue(requested().getPrune() && !requested().getDryRun());
        assertEquals(6, requested().getOptions().getExpectedRevision());
    }

    @Test
    void exportHasItsRevisionAndApplySendsIt() throws IOException {
        Site site = Site.newBuilder()
                .addPools(io.quorumlb.proto.v1.Pool.newBuilder().setName("no"))
                .build();
        node.answers(
                "Export",
                ExportResponse.newBuilder().setSite(site).setRevision(5).build());
        String exported =
                CommandResult.at(node, "export").endsWith(ExitCode.SUCCESS).out();
        assertEquals("revision: 5\npools:\n- name: 'no'\n", exported);
        Files.writeString(Path.of(file), exported);
        node.answers("Apply", NOTHING);
        node.answers("Apply", response());
        node.fails("Apply", Status.ABORTED);
        assertEquals(
                "",
                CommandResult.at(node, "diff -f " + file)
                        .endsWith(ExitCode.SUCCESS)
                        .err());
        CommandResult.at(node, "diff -f " + file)
                .endsWith(ExitCode.FAILURE)
                .prints("was exported at revision 5 but the configuration is at 7, so 'lbctl apply' will reject it");
        assertEquals(5, requested().getOptions().getExpectedRevision());
    }

    @Test
    void previewFailsIfTheCallerLacksTheRole() {
        node.answers("Apply", NOTHING.toBuilder().addWarnings("preview-only: x").build());
        CommandResult.at(node, "diff -f " + file).endsWith(ExitCode.SUCCESS);

        node.reset()
                .answers(
                        "Apply",
                        NOTHING.toBuilder().addWarnings("permission-denied: x").build());
        CommandResult.at(node, "diff -f " + file).endsWith(ExitCode.UNKNOWN).prints("permission-denied: x");
        CommandResult.at(node, "apply --dry-run -f " + file).endsWith(ExitCode.FAILURE);
    }

    @Test
    void applyIsUnknownIfTheGuardsCannotBeChecked() {
        node.answers("Apply", response()).fails("ListGuardHolds", Status.INTERNAL);
        CommandResult.at(node, "apply -f " + file).endsWith(ExitCode.UNKNOWN).prints("could not check");
        CommandResult.at(node, "apply --wait committed -f " + file).endsWith(ExitCode.SUCCESS);
    }

    @Test
    void applyOfAnExportPrintsTheNextRevision() throws IOException {
        Files.writeString(Path.of(file), "revision: 5\npools:\n- name: web\n  slots: 1024\n");
        node.answers("Apply", response().toBuilder().clearPools().build());
        String output = CommandResult.at(node, "apply -f " + file)
                .endsWith(ExitCode.SUCCESS)
                .out();
        assertTrue(
                output.replace("\n  ", " ")
                        .endsWith("revision 7\nbefore applying %s again, set 'revision: 7' in it (currently 5)\n"
                                .formatted(file)),
                output);
    }

    @Test
    void rejectedDiffIsAnErrorAndNotADifference() {
        node.fails("Apply", Status.INVALID_ARGUMENT.withDescription("pools[web]: slots 1000 is no power of two"));
        CommandResult.at(node, "diff -f " + file).endsWith(ExitCode.UNKNOWN).prints("slots 1000 is no power of two");
        CommandResult.at(node, "apply --dry-run -f " + file).endsWith(ExitCode.FAILURE);
    }

    @Test
    void applyReportsNoChanges() {
        node.answers("Apply", NOTHING);
        CommandResult.at(node, "apply -f " + file).endsWith(ExitCode.SUCCESS).writes("no changes, revision 7\n");
    }

    @Test
    void aDryRunShowsThePlan() {
        node.answers("Apply", response());
        CommandResult.at(node, "apply --dry-run -f " + file)
                .endsWith(ExitCode.FAILURE)
                .writes("""
                        create segment p2
                        set member web/be1: weight 1 -> 2
                        2 changes would be applied to revision 7

                        pool web, generation 4, used by www
                        held: disruption-held: too many
                        without guards: generation 5: be1 reweighted; 200 slots move (3 collateral), established connections
                          are kept
                        MEMBER  SLOTS  AFTER  SHARE  SHARE AFTER  GAINED  LOST  COLLATERAL
                        be1       512    700  50.0%        68.4%     194     6           0
                        be2       512    324  50.0%        31.6%       6   194           3
                        """);
        assertTrue(requested().getDryRun());
    }

    @Test
    void planShowsKeptAndDeletedPools() {
        node.answers("ListServices", ListServicesResponse.getDefaultInstance());
        var plan = response().toBuilder().clearPools();
        plan.addPoolsBuilder()
                .setPool("db")
                .setGeneration(4)
                .addMembersBuilder()
                .setMember("be1")
                .setBefore(256)
                .setLost(256);
        plan.addPoolsBuilder()
                .setPool("web")
                .setGeneration(9)
                .addMembersBuilder()
                .setMember("be1")
                .setBefore(256)
                .setAfter(256);
        node.answers("Apply", plan.build());
        CommandResult ran = CommandResult.at(node, "diff --prune -f " + file).endsWith(ExitCode.FAILURE);
        assertTrue(
                ran.out()
                        .endsWith(
                                "\npool db, generation 4\nthe pool and its slot table are deleted\n\npool web, generation 9\nslot table unchanged\n"),
                ran.out());
    }

    @Test
    void diffUsesTheExitCodesOfDiff() {
        node.answers("Apply", response());
        CommandResult.at(node, "diff -f " + file).endsWith(ExitCode.FAILURE);
        assertTrue(requested().getDryRun() && !requested().getPrune());
        try (FakeNode other = new FakeNode()) {
            other.answers("Apply", NOTHING).answers("ListServices", ListServicesResponse.getDefaultInstance());
            CommandResult.at(other, "diff --prune -f " + file)
                    .endsWith(ExitCode.SUCCESS)
                    .writes("no changes, revision 7\n");
        }
    }

    @Test
    void applyWaitsForEachPoolThatItHasChanged() {
        node.answers("Apply", response().toBuilder().clearPools().build());
        node.answers(
                "WaitForGeneration",
                WaitForGenerationResponse.newBuilder()
                        .setProven(true)
                        .setGeneration(5)
                        .addProvenBy("n1")
                        .build());
        CommandResult ran =
                CommandResult.at(node, "apply --wait installed -f " + file).endsWith(ExitCode.SUCCESS);
        assertTrue(ran.out().contains("2 changes, revision 7\nVERIFIED: pool web, generation 5\n"), ran.out());
    }

    @Test
    void waitCoversAChangeOfOnlyAListener() {
        var change = response().getChanges(1).toBuilder()
                .setKind(ObjectKind.OBJECT_KIND_LISTENER)
                .setName("web-http");
        ApplyResponse applied =
                NOTHING.toBuilder().setRevision(7).addChanges(change).build();
        var behind = WaitForGenerationResponse.newBuilder()
                .addProvenBy("n1")
                .addMissing(MissingProof.newBuilder().setNode("n2").setReachable(true));
        node.answers("Apply", applied).answers("WaitForGeneration", behind.build());
        CommandResult ran = CommandResult.at(node, "apply --wait installed --timeout 2s -f " + file)
                .endsWith(ExitCode.FAILURE);
        assertTrue(ran.out().contains("NOT VERIFIED: revision 7\n"), ran.out());
    }

    @Test
    void aWaitForManyMembersEndsWithItsTimeout() throws IOException {
        var site = new StringBuilder("members:\n");
        ApplyResponse.Builder applied = NOTHING.toBuilder();
        for (int i = 1; i <= 20; i++) {
            site.append("- {pool: web, name: be%d}\n".formatted(i));
            applied.addChanges(response().getChanges(1).toBuilder().setName("web/be" + i));
        }
        Files.writeString(Path.of(file), site);
        node.answers("Apply", applied.build())
                .answers(
                        "WaitForGeneration",
                        WaitForGenerationResponse.newBuilder().setProven(true).build())
                .answersAfter(
                        Duration.ofMillis(250),
                        "ExplainMember",
                        ExplainMemberResponse.newBuilder().setEffectiveWeight(1).build());
        CommandResult.at(node, "apply --wait serving --timeout 2500ms -f " + file)
                .endsWith(ExitCode.UNKNOWN)
                .prints("of 20 members are verified as serving")
                .prints("timed out before checking whether web/be");
    }

    @Test
    void rejectionIsPrintedUnchanged() {
        node.fails(
                "Apply", Status.INVALID_ARGUMENT.withDescription("members[web/be1]: weight 1001 is outside 0..1000"));
        CommandResult.at(node, "apply -f " + file)
                .endsWith(ExitCode.FAILURE)
                .writes("")
                .prints("members[web/be1]: weight 1001");
    }

    @Test
    void exportCanBeApplied() throws IOException {
        Site site = ManifestReader.read("f", Files.readString(Path.of(file)));
        node.answers("Export", ExportResponse.newBuilder().setSite(site).build());
        CommandResult yaml = CommandResult.at(node, "export").endsWith(ExitCode.SUCCESS);
        assertEquals("pools:\n- name: web\n  slots: 1024\n", yaml.out());
        CommandResult json = CommandResult.at(node, "export -o json").endsWith(ExitCode.SUCCESS);
        assertEquals(site, ManifestReader.read("f", json.out()));
    }

    @Test
    void standardInputIsAFile() {
        node.answers("Apply", NOTHING);
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream("members: [{name: be1}]".getBytes(StandardCharsets.UTF_8)));
        try {
            CommandResult.at(node, "apply -f -").endsWith(ExitCode.SUCCESS);
        } finally {
            System.setIn(before);
        }
        assertEquals("be1", requested().getSite().getMembers(0).getName());
    }

    @Test
    void unreadableManifestSendsNoRequest() throws IOException {
        CommandResult.at(node, "apply").endsWith(ExitCode.USAGE).prints("--file");
        CommandResult.at(node, "apply -f " + directory.resolve("nil"))
                .endsWith(ExitCode.USAGE)
                .prints("--file %s: no such file".formatted(directory.resolve("nil")));
        Path odd = directory.resolve("odd");
        Files.write(odd, new byte[] {'#', '\n', (byte) 0xfc});
        CommandResult.at(node, "diff -f " + odd)
                .endsWith(ExitCode.USAGE)
                .prints("odd:2: a character outside a comment is not valid UTF-8");
        Files.writeString(odd, "pools:\n- nam: web\n");
        CommandResult.at(node, "diff -f " + odd)
                .endsWith(ExitCode.USAGE)
                .prints("odd:2: pools[0]: unknown field 'nam', did you mean 'name'?");
        CommandResult.at(node, "apply -f " + file + " --expected-revision -1")
                .endsWith(ExitCode.USAGE)
                .prints("--expected-revision");
        assertEquals(List.of(), node.requests());
    }

    private static ServiceStatus service(String name, String vip, ServiceState state) {
        return ServiceStatus.newBuilder()
                .setService(name)
                .setState(state)
                .setListener(Listener.newBuilder()
                        .setName(name)
                        .setVip(vip)
                        .setProtocol(Protocol.PROTOCOL_TCP)
                        .setPort(80))
                .build();
    }

    @Test
    void theFileOfOneTeamDoesNotTakeTheServicesOfTheOthers() throws IOException {
        node.answers("Apply", NOTHING)
                .answers(
                        "ListServices",
                        ListServicesResponse.newBuilder()
                                .addServices(service("a", "10.99.0.1", ServiceState.SERVICE_STATE_SERVING))
                                .addServices(service("b", "10.99.0.2", ServiceState.SERVICE_STATE_DEGRADED))
                                .addServices(service("c", "10.99.0.3", ServiceState.SERVICE_STATE_SERVING))
                                .addServices(service("d", "10.99.0.4", ServiceState.SERVICE_STATE_IDLE))
                                .build());
        Files.writeString(Path.of(file), "listeners:\n- {name: a, vip: 10.99.0.1, protocol: tcp, port: 80}\n");
        CommandResult.at(node, "apply --prune " + file)
                .endsWith(ExitCode.FAILURE)
                .prints("--prune would delete 2 of 3 serving listeners: b, c. Apply a partial manifest"
                        + " with its label selector, for example -l team=a. To delete them, add --allow-outage");
        assertEquals(1, node.requests().size());
        CommandResult.at(node, "apply --prune --allow-outage " + file).endsWith(ExitCode.SUCCESS);
        assertEquals(
                Protocol.PROTOCOL_TCP, requested().getSite().getListeners(0).getProtocol());

        Files.writeString(Path.of(file), """
                listeners:
                - {name: a, vip: 10.99.0.1, protocol: tcp, port: 80}
                - {name: renamed, vip: 10.99.0.3, protocol: tcp, port: 80}
                """);
        CommandResult.at(node, "apply --prune " + file).endsWith(ExitCode.SUCCESS);
    }

    @Test
    void emptyManifestDeletesNothingWithoutAllowEmpty() throws IOException {
        node.answers("Apply", NOTHING);
        for (String text : List.of("", "segments:\n", "---\n", "{}")) {
            Files.writeString(Path.of(file), text);
            for (String command : List.of("apply", "diff")) {
                CommandResult.at(node, command + " --prune -f " + file)
                        .endsWith(ExitCode.USAGE)
                        .prints("--prune would delete the whole configuration; add --allow-empty");
            }
        }
        assertEquals(List.of(), node.requests());
        CommandResult.at(node, "apply --prune --allow-empty -f " + file).endsWith(ExitCode.SUCCESS);
        assertTrue(requested().getPrune());
    }

    /** Exports to a stream that takes nothing, and returns what was said of that. */
    private String exported(String error) {
        node.answers("Export", ExportResponse.newBuilder().setRevision(7).build());
        var full = new OutputStream() {
            @Override
            public void write(int octet) throws IOException {
                throw new IOException(error);
            }
        };
        var err = new ByteArrayOutputStream();
        int status = Lbctl.run(
                new String[] {"export", "--endpoints", node.endpoint()},
                new Console(
                        new StandardOutput(full),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        Console.Colour.OFF,
                        Map.of()));
        assertEquals(ExitCode.UNKNOWN.status(), status);
        return err.toString(StandardCharsets.UTF_8);
    }

    @Test
    void exportReportsAFullDiskButNotAClosedPipe() {
        assertEquals(
                "lbctl: cannot write to standard output (disk full?); the output is incomplete\n",
                exported("No space left on device"));
        assertEquals("", exported("Broken pipe"));
    }
}
