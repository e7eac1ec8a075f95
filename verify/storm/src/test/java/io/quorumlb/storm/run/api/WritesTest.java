package io.quorumlb.storm.run.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.SlotFunction;
import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.run.DevLab;
import io.quorumlb.storm.run.plan.Dice;
import io.quorumlb.storm.run.plan.Layout;
import io.quorumlb.storm.run.plan.Mode;
import io.quorumlb.storm.run.plan.Plan;
import io.quorumlb.storm.run.plan.Planner;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class WritesTest {
    /** The plan's node operations send these. A storm does not change voting roles. */
    private static final Set<String> NODE_WRITES =
            Set.of("AddNode", "ReplaceNode", "RemoveNode", "SetNodeMaintenance", "SetNodeRole");

    /** Two end or wait for the connections that the checker expects to last. A storm keeps the default takeover, and lbctl records its backups. */
    private static final Set<String> NOT_DRAWN = Set.of(
            "ResetClientConnections", "StepMemberRun", "SetProvisionalTakeover", "SetFailoverTime", "RecordBackup");

    /** These commit the commands of Apply and DeleteCascade. */
    private static final Set<String> SERVICE_WRITES = Set.of("CreateService", "UpdateService", "DeleteService");

    private static final int ROUNDS_MAX = 60;

    /** A write that the cluster always rejects would test nothing, and so would a new RPC that no client draws. */
    @Test
    void everyConfigurationWriteIsDrawnAndSucceeds() throws IOException {
        Set<String> missing =
                ApplyRequest.getDescriptor().getFile().findServiceByName("ControlService").getMethods().stream()
                        .filter(method -> method.getInputType().findFieldByName("options") != null)
                        .map(MethodDescriptor::getName)
                        .filter(name -> !NODE_WRITES.contains(name)
                                && !NOT_DRAWN.contains(name)
                                && !SERVICE_WRITES.contains(name))
                        .collect(Collectors.toCollection(TreeSet::new));
        // Only the flat layout has owned VIPs.
        Plan plan = Planner.plan(1, Layout.FLAT, List.of(Mode.SOURCE_NAT, Mode.SINGLE_PRIMARY), Duration.ZERO);
        var dice = new Dice(1, "test");
        ServiceChanges members = ServiceChanges.ofMembers(plan, dice, Layout.MEMBERS);
        ServiceChanges pools = ServiceChanges.ofPools(plan, dice, SlotFunction.SLOT_FUNCTION_MULTIPATH);
        try (var lab = new DevLab(24800, Layout.FLAT)) {
            ApiClient api = lab.client();
            var scratch = new ScratchWrites(Layout.FLAT, dice, api);
            var _ = api.require(
                    ApplyRequest.newBuilder().setSite(Workload.manifest(plan)).build(), Message.class);
            for (int round = 0; round < ROUNDS_MAX && !missing.isEmpty(); round++) {
                for (ServiceChanges.Change change : List.of(members.next(), pools.next())) {
                    if (missing.contains(method(change.write())) || missing.contains(method(change.restore()))) {
                        note(api.resolve(change.write()), missing);
                        note(api.resolve(change.restore()), missing);
                    }
                }
                for (int i = 0; i < 12; i++) {
                    Message write = scratch.next();
                    // These give the missing writes something to act on.
                    if (missing.contains(method(write))
                            || method(write).matches("Apply|SetLabels|Create.*")
                            || missing.contains(method(write).replace("Delete", "Create"))) {
                        Call call = api.resolve(write);
                        note(call, missing);
                        call.response().ifPresent(_ -> scratch.acknowledged(call, Reads.revision(call)));
                    }
                }
            }
        }
        assertEquals(Set.of(), missing);
    }

    private static String method(Message request) {
        return request.getDescriptorForType().getName().replaceFirst("Request$", "");
    }

    private static void note(Call call, Set<String> missing) {
        assertNotEquals("INTERNAL", call.code(), call::toString);
        call.response().ifPresent(_ -> missing.remove(call.method()));
    }
}
