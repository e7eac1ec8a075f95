package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.grpc.Status;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.DryRunRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the write commands with {@code --dry-run} against a cluster of {@code lbnode dev}. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DryRunCommandsTest {
    private RunningDevCluster cluster;
    private String lastWrite = "";

    @BeforeAll
    void start() throws IOException {
        cluster = new RunningDevCluster(27200);
        cluster.run("prefix-list create office 192.0.2.0/24").endsWith(ExitCode.SUCCESS);
        cluster.run("lb create shop 10.99.0.77").endsWith(ExitCode.SUCCESS);
        cluster.runUntil("cluster status", status -> status.status() == 0);
        lastWrite = lastWrite();
    }

    @AfterAll
    void stop() throws InterruptedException {
        cluster.stop();
    }

    /** Every committed write has an audit record. */
    private String lastWrite() {
        return cluster.readLinearizably("audit --limit 1 -o json").out();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            pool create api --slots 256                    | create pool api
            pool set web --min-eligible 2                  | min_eligible
            pool min-eligible web 2                        | min_eligible
            pool guards web --panic 30%                    | panic_percent
            pool override web --guard disruption           | override
            pool delete mail --cascade                     | delete listener smtp
            monitor set web --rise 5                       | monitor.rise 1 -> 5
            member create be5 10.20.0.9:8080 --pool web    | create member web/be5
            member set web/be1 --label a=b                 | labels
            member drain web/be1                           | admin
            member drain --host 10.20.0.2                  | admin
            member enable web/be1                          | no changes
            member weight web/be1 7                        | weight 100 -> 7
            member hold web/be1 --down --for 1m            | hold
            member replace web/be1 10.20.0.9               | create member web/be1-2
            member delete web/be1                          | delete member web/be1
            listener create x 10.99.0.12:80 --pool mail --member-port 26 | create listener x
            listener when-empty smtp reject                | when_empty
            service set wiki --rise 3 --connection-rate 5  | max_new_connections_per_second 1000 -> 5
            service set wiki --client-connection-rate 7    | max_new_connections_per_second_per_client (none) -> 7
            member add web/be5 10.20.0.9                   | address 10.20.0.9:8080
            member add --pool web 10.20.0.9:81             | create member web/10.20.0.9
            listener delete smtp                           | delete listener smtp
            lb set shop --description hello                | hello
            lb delete shop                                 | delete
            prefix-list add office 198.51.100.0/24         | office
            prefix-list delete office                      | delete
            segment set p2 --label a=b                     | labels
            node maintenance on n2                         | set node n2: maintenance off -> on
            cluster transfer-leader                        | set cluster: leader
            cluster provisional-takeover off               | set cluster: provisional_takeover on -> off
            cluster failover-time 100ms                    | set cluster: failover_time 600ms -> 100ms
            """)
    void dryRunShowsTheChangeAndCommitsNothing(String line, String part) {
        // The guards of the node commands reject them until the cluster has recovered from a pause of this process.
        CommandResult result = cluster.runUntil(line + " --dry-run", ran -> ran.status() == 0);

        assertTrue(result.out().contains(part), result::out);
        assertEquals(lastWrite, lastWrite());
    }

    /** Fails if a default of the nodes changes, or a new one appears, without the list in ApplyView. */
    @Test
    void newObjectsAreShownWithoutTheirDefaults() {
        assertEquals(
                List.of(
                        "create pool api: monitor.type tcp, forwarding source_nat, on_failure drain",
                        "create member api/a: segment flat, address 10.60.0.41:80",
                        "create listener api: vip 10.60.0.60, protocol tcp, port 80, pool api"),
                cluster.run("service create api 10.60.0.60:80 a=10.60.0.41 --dry-run")
                        .out()
                        .lines()
                        .limit(3)
                        .toList());
    }

    @Test
    void dryRunFailsAsTheWriteWould() {
        cluster.run("pool create web --dry-run").endsWith(ExitCode.FAILURE).prints("exists already");
        cluster.run("pool delete web --dry-run").endsWith(ExitCode.FAILURE).prints("add --cascade");
    }

    @Test
    void dryRunWritesNoFile(@TempDir Path directory) {
        Path secret = directory.resolve("secret");

        cluster.run("webhook create ops --url http://127.0.0.1:1/ --dry-run --secret-file " + secret)
                .endsWith(ExitCode.SUCCESS);

        assertFalse(Files.exists(secret));
        assertEquals(lastWrite, lastWrite());
    }

    @Test
    void olderNodeGetsNoWrite() {
        try (var node = new FakeNode().fails("DryRun", Status.UNIMPLEMENTED)) {
            CommandResult.at(node, "pool create api --dry-run")
                    .endsWith(ExitCode.FAILURE)
                    .prints("does not implement this RPC");
        }
    }

    @Test
    void everyWriteOfTheApiHasADryRun() {
        List<Descriptor> wrapped = DryRunRequest.getDescriptor().getFields().stream()
                .map(FieldDescriptor::getMessageType)
                .toList();

        assertEquals(
                List.of(),
                DryRunRequest.getDescriptor().getFile().findServiceByName("ControlService").getMethods().stream()
                        .map(MethodDescriptor::getInputType)
                        .filter(type -> type.findFieldByName("options") != null)
                        .filter(type -> type.findFieldByName("dry_run") == null && !wrapped.contains(type))
                        .map(Descriptor::getName)
                        .toList(),
                "add these to DryRunRequest");
    }

    @Test
    void everyCommandThatCreatesChangesOrDeletesAnObjectHasTheOption() {
        assertEquals(
                List.of(),
                HelpTest.tree(new CommandHelp(Lbctl.fullCommandLine().getCommandSpec()))
                        .filter(command -> command.name().matches(".* (create|set|delete|add|remove|replace|promote)"))
                        .filter(command -> command.spec().findOption(CommandTree.DRY_RUN) == null)
                        .map(CommandHelp::name)
                        .toList());
    }
}
