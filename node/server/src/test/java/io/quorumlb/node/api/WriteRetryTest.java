package io.quorumlb.node.api;

import static io.quorumlb.node.api.ApiCalls.call;
import static io.quorumlb.node.api.ApiCalls.field;
import static io.quorumlb.node.api.CallAssertions.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Status.Code;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.StoredResponse;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.webhook.TestWebhooks;
import io.quorumlb.feature.Feature;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.access.AccessSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.WriteOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every write RPC returns its first result when it is retried under its request ID. */
@Tag("slow")
class WriteRetryTest {
    private static final String MONITOR =
            "monitor { type: MONITOR_TYPE_TCP interval_millis: 100 timeout_millis: 50 rise: 1 fall: 1 }";
    private static final String BE1 = "pool: 'web' member: 'be1' ";

    private StandaloneCluster site = StandaloneCluster.serving();
    private final List<Write> writes = new ArrayList<>();

    private record Write(String method, String request, NodeState before, Message first) {}

    WriteRetryTest() throws IOException, InterruptedException {
        // Only the field initializers throw.
    }

    @AfterEach
    void close() {
        site.close();
    }

    private void bootstrap() throws InterruptedException {
        var _ = site.node.commit(new Command.BootstrapCluster(List.of(
                new ClusterNode(StandaloneNode.N1, Ipv4Address.parse("192.0.2.11"), VotingRole.VOTER, "disk"))));
        assertTrue(site.node.watch.await(
                state -> !state.cluster().nodes().members().isEmpty()
                        && state.leader().isPresent(),
                Duration.ofSeconds(60)));
    }

    private Message write(String method, String fields) {
        String request = "%s options { request_id: 'r%d' }".formatted(fields, writes.size());
        NodeState before = site.node.watch.current();
        Message first = call(site.node.channel, method, request);
        writes.add(new Write(method, request, before, first));
        return first;
    }

    /** Makes every write, and in the end deletes every object that they name. */
    private void writeEverything() throws InterruptedException {
        long generation = site.node.watch.current().cluster().generationNumber(1);
        write("CreateSegment", "segment { name: 'p3' prefix: '10.30.0.0/24' }");
        write("CreatePool", "pool { name: 'spare' slots: 256 %s }".formatted(MONITOR));
        write("SetMemberWeight", BE1 + "weight: 50");
        write("RollbackPool", "pool: 'web' generation: " + generation);
        write("UpgradePool", "pool: 'web' slots: 512 may_break: true");
        write("CreateLoadBalancer", "load_balancer { name: 'shop' vip: '10.99.0.20' }");
        write(
                "CreateListener",
                "listener { name: 'shop' load_balancer: 'shop' protocol: PROTOCOL_TCP port: 80 pool: 'spare' }");
        write("SetLoadBalancer", "name: 'shop' description: 'x'");
        write("SetListenerWhenEmpty", "listener: 'shop' when_empty: EMPTY_POLICY_REJECT");
        write("SetPoolGuards", "pool: 'spare' guards { }");
        write("OverrideGuards", "pool: 'idle'");
        write("SetPoolMinEligible", "pool: 'spare' min_eligible: 2");
        write("SetHealthMonitor", "pool: 'spare' " + MONITOR.replace("rise: 1", "rise: 2"));
        write(
                "UpdatePool",
                "pool { name: 'spare' min_eligible: 3 monitor { fall: 2 } } update_mask { paths: ['min_eligible', 'monitor.fall'] }");
        write("CompactPool", "pool: 'spare'");
        write("CreateMember", "member { name: 'be3' pool: 'spare' segment: 'p3' address: '10.30.0.4:80' }");
        write("SetMemberCeiling", BE1 + "ceiling: 90");
        write("SetMemberMac", BE1 + "mac: '02:00:00:00:02:02'");
        write(
                "UpdateMember",
                "member { pool: 'spare' name: 'be3' weight: 7 ceiling: 5 } update_mask { paths: ['weight', 'ceiling'] }");
        write("HoldMember", BE1 + "held_as: HELD_AS_UP duration_millis: 600000");
        write("ReleaseMember", BE1);
        write("DrainMember", "pool: 'spare' member: 'be3'");
        write("EnableMember", BE1);
        write("StepMemberRun", "step { run: 'a' action: RUN_ACTION_CLAIM members: 'spare/be3' }");
        write("ChangeMembers", "selector { pool: 'spare' } hold { held_as: HELD_AS_UP duration_millis: 600000 }");
        Message labelled = write("SetLabels", "kind: OBJECT_KIND_SEGMENT name: 'p3' labels { key: 'a' value: 'b' }");
        write("Undo", "revision: " + field(labelled, "revision"));
        write(
                "Apply",
                "site { listeners { name: 'shop' load_balancer: 'shop' protocol: PROTOCOL_TCP port: 81 pool: 'spare' } }");
        write(
                "Apply",
                "site { segments { name: 'p2' prefix: '10.20.0.0/24' gateways { node: 'n1' address: '10.20.0.251' } } }");
        write("CreateLoadBalancer", "load_balancer { name: 'owned' vip: '10.20.0.50' }");
        assertTrue(site.node.watch.await(state -> !state.cluster().vipOwners().isEmpty(), Duration.ofSeconds(60)));
        write(
                "CreatePool",
                "pool { name: 'db' slots: 256 forwarding: FORWARDING_SOURCE_NAT single_primary: true %s }"
                        .formatted(MONITOR));
        write("CreateMember", "member { name: 'db1' pool: 'db' segment: 'p2' address: '10.20.0.2:5432' }");
        write("HoldMember", "pool: 'db' member: 'db1' held_as: HELD_AS_UP duration_millis: 600000");
        assertTrue(site.node.watch.await(
                state -> state.cluster()
                        .model()
                        .pool("db")
                        .flatMap(db -> state.cluster().generation(db.id()))
                        .flatMap(PoolGeneration::primary)
                        .isPresent(),
                Duration.ofSeconds(60)));
        write("PromoteMember", "pool: 'db' member: 'db1'");
        write("MoveVip", "address: '10.20.0.50' node: 'n1'");
        write("RebalanceVips", "");
        write("ResetClientConnections", "filter { pool: 'idle' }");
        write(
                "CreateWebhook",
                "name: 'ops' settings { url: 'http://127.0.0.1:1' secrets: '%s' }".formatted(TestWebhooks.SECRET));
        write("TestWebhook", "name: 'ops'");
        write("UpdateWebhook", "name: 'ops' settings { paused: true }");
        write("DeleteWebhook", "name: 'ops'");
        write("SetSlotFunction", "slot_function: SLOT_FUNCTION_MULTIPATH");
        write("SetProvisionalTakeover", "enabled: false");
        write("RecordBackup", "");
        write("SetFailoverTime", "failover_time_millis: 2000");
        write("DeleteListener", "name: 'shop'");
        write("DeleteLoadBalancer", "name: 'shop'");
        write("CreatePrefixList", "prefix_list { name: 'office' prefixes: '192.0.2.0/24' }");
        write("UpdatePrefixList", "name: 'office' remove: '192.0.2.0/24'");
        write("DeletePrefixList", "name: 'office'");
        write("DeleteCascade", "kind: OBJECT_KIND_POOL name: 'idle'");
        write("DeleteMember", "pool: 'spare' member: 'be3'");
        write("DeletePool", "name: 'spare'");
        write("DeleteSegment", "name: 'p3'");
        write("AddNode", "id: 'n4' address: '192.0.2.14' role: VOTING_ROLE_NON_VOTER");
        write("SetNodeRole", "id: 'n4' role: VOTING_ROLE_NON_VOTER");
        write("SetNodeMaintenance", "node: 'n4' maintenance: true force: true");
        write("ReplaceNode", "id: 'n4' address: '192.0.2.15'");
        write("RemoveNode", "id: 'n4'");
        write("CreateService", "service { name: 'mail' vip: '10.99.0.77:25' }");
        write("UpdateService", "service { name: 'mail' vip: '10.99.0.77:25,587' }");
        write("DeleteService", "name: 'mail'");
        write("Apply", "prune: true");
    }

    @Test
    void everyWriteReturnsItsFirstResultOnAnyNode() throws Exception {
        bootstrap();
        NodeState start = site.node.watch.current();
        write("CreatePool", "pool { name: 'idle' slots: 256 %s }".formatted(MONITOR));
        writeEverything();
        assertEquals(
                writeMethods(),
                writes.stream().map(Write::method).collect(Collectors.toCollection(TreeSet::new)),
                "each write RPC needs a call in writeEverything");
        long revision = site.revision();
        for (Write write : writes) {
            assertEquals(write.first(), call(site.node.channel, write.method(), write.request()), write.method());
        }
        // In parallel, because a lagging node waits a second for each write.
        try (var threads = Executors.newFixedThreadPool(12)) {
            List<Future<?>> retries = new ArrayList<>();
            for (Write write : writes) {
                for (NodeState stale : List.of(start, write.before())) {
                    retries.add(threads.submit(() -> retryAt(stale, write)));
                }
            }
            for (Future<?> retry : retries) {
                var _ = retry.get();
            }
        }
        assertEquals(revision, site.revision(), "no retry was executed");
    }

    private Message retryAt(NodeState stale, Write write) throws IOException {
        try (var lagging = new LaggingNode(site.node, new ChangeJournal())) {
            lagging.watch.publish(stale);
            Message retried = call(lagging.channel, write.method(), write.request());
            assertEquals(field(write.first(), "revision"), field(retried, "revision"), write.method());
            return retried;
        }
    }

    private static Set<String> writeMethods() {
        return WriteOptions.getDescriptor().getFile().findServiceByName("ControlService").getMethods().stream()
                .filter(method -> method.getInputType().findFieldByName("options") != null)
                .map(method -> method.getName())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aResponseThatIsTooLargeToStoreHasFieldsUnlessItIsBrief(boolean brief)
            throws IOException, InterruptedException {
        bootstrap();
        var request = ApplyRequest.newBuilder().setBrief(brief);
        request.getOptionsBuilder().setRequestId("large");
        request.getSiteBuilder()
                .addMembers(StandaloneCluster.SITE.getMembers(0).toBuilder().putLabels("rack", "a"));
        for (int number = 0; number < 1000; number++) {
            request.getSiteBuilder()
                    .addPrefixListsBuilder()
                    .setName("list%059d".formatted(number))
                    .addPrefixes("192.0.2.0/24");
        }

        // The node finds the revision's changes by its audit record, which needs a caller.
        try (var node = new SecuredNode(new AccessSettings.Open(), site.node, (_, _) -> {})) {
            var api = ControlServiceGrpc.newBlockingStub(node.channel(InsecureChannelCredentials.create()));
            ApplyResponse first = api.apply(request.build());
            ApplyResponse retry = api.apply(request.build());

            assertTrue(first.getSerializedSize() > StoredResponse.BYTES_MAX);
            assertEquals(Set.copyOf(first.getChangesList()), Set.copyOf(retry.getChangesList()));
            assertEquals(brief, retry.getChanges(0).getFieldsList().isEmpty());
        }
    }

    @Test
    void aRetryIsRecognizedAfterTheFeatureLevelHasRisen() throws IOException, InterruptedException {
        site.close();
        site = StandaloneCluster.serving(TestStates.before(Feature.FAILOVER_TIME));
        write("SetMemberWeight", BE1 + "weight: 50");
        write("SetMemberWeight", BE1 + "weight: 60");
        var _ = site.node.commit(new Command.SetFeatureLevel(FeatureLevel.known()));
        bootstrap();
        Write write = writes.getFirst();
        assertEquals(write.first(), call(site.node.channel, write.method(), write.request()));
        assertEquals(60, site.exported().getMembers(0).getWeight());
    }

    @Test
    void anIdIsNotSharedByEqualRequestsOfDifferentMethods() throws InterruptedException {
        bootstrap();
        write("AddNode", "id: 'n4' address: '192.0.2.14' role: VOTING_ROLE_NON_VOTER");
        write("ReplaceNode", "id: 'n4'");
        refused(
                Code.INVALID_ARGUMENT,
                "was already used for a different write",
                () -> call(site.node.channel, "RemoveNode", writes.getLast().request()));
    }

    @Test
    void aRejectionThatNoLeaderConfirmsIsUnavailable() {
        site.node.log.answer(_ -> new ProposeOutcome.Unknown("no majority has answered in time"));
        refused(Code.UNAVAILABLE, "pool 'new' does not exist", () -> write("OverrideGuards", "pool: 'new'"));
    }
}
