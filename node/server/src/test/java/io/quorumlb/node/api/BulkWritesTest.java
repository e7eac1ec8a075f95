package io.quorumlb.node.api;

import static io.quorumlb.node.api.CallAssertions.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.grpc.Status.Code;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.revision.Timers;
import io.quorumlb.proto.v1.ChangeMembersResponse;
import io.quorumlb.proto.v1.DeleteCascadeResponse;
import io.quorumlb.proto.v1.Guard;
import io.quorumlb.proto.v1.ListGuardHoldsResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.PoolChange;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.UpdatePoolResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** ChangeMembers and DeleteCascade, on two pools that share a host, a linked pool and a load balancer. */
@Tag("slow")
class BulkWritesTest {
    private static final String MONITOR =
            "slots: 256 monitor { type: MONITOR_TYPE_TCP interval_millis: 100 timeout_millis: 50 rise: 1 fall: 1 }";
    private static final String MANIFEST = """
            site {
              segments { name: 'p2' prefix: '10.20.0.0/24' }
              pools { name: 'web' %1$s }
              pools { name: 'tls' follow: 'web' port: 8443 %1$s }
              pools { name: 'mail' %1$s }
              pools { name: 'empty' %1$s }
              members { pool: 'web' name: 'a' segment: 'p2' address: '10.20.0.2:8080' labels { key: 'rack' value: '7' } }
              members { pool: 'web' name: 'b' segment: 'p2' address: '10.20.0.3:8080' }
              members { pool: 'mail' name: 'a' segment: 'p2' address: '10.20.0.2:25' labels { key: 'rack' value: '7' } }
              members { pool: 'mail' name: 'b' segment: 'p2' address: '10.20.0.4:25' }
              load_balancers { name: 'shop' vip: '10.99.0.20' }
              listeners { name: 'http' load_balancer: 'shop' port: 80 pool: 'web' }
              listeners { name: 'https' load_balancer: 'shop' port: 443 pool: 'tls' }
              listeners {
                name: 'smtp' vip: '10.99.0.21' port: 25 pool: 'mail'
                when_empty: EMPTY_POLICY_FALLBACK_POOL fallback_pool: 'web'
              }
            }
            """.formatted(MONITOR);
    private static final String HOST = "selector { hosts: '10.20.0.2' } ";
    private static final String HOLD = "hold { held_as: HELD_AS_DOWN duration_millis: 600000 }";

    @AutoClose
    private StandaloneCluster cluster = new StandaloneCluster();

    BulkWritesTest() throws IOException {
        // Only the field initializer throws.
    }

    private void start() throws InterruptedException {
        call("Apply", MANIFEST);
        assertTrue(cluster.node.watch.await(
                state -> Stream.of("web", "tls", "mail")
                        .allMatch(name -> state.cluster()
                                .model()
                                .pool(name)
                                .flatMap(pool -> state.cluster().generation(pool.id()))
                                .filter(generation -> generation.eligible().size() == 2)
                                .isPresent()),
                Duration.ofSeconds(60)));
    }

    private Message call(String method, String request) {
        return ApiCalls.call(cluster.node.channel, method, request);
    }

    private ChangeMembersResponse change(String request) {
        return (ChangeMembersResponse) call("ChangeMembers", request);
    }

    private DeleteCascadeResponse delete(String kind, String name, String more) {
        return (DeleteCascadeResponse)
                call("DeleteCascade", "kind: OBJECT_KIND_%s name: '%s' %s".formatted(kind, name, more));
    }

    private static List<String> names(List<ObjectChange> changes) {
        return changes.stream().map(ObjectChange::getName).sorted().toList();
    }

    private Timers timers() {
        return cluster.node.watch.current().cluster().timers();
    }

    @Test
    void drainByHostIsOneRevisionAcrossPoolsAndCanBeUndone() throws Exception {
        start();
        Site before = cluster.exported();
        long revision = cluster.revision();
        ChangeMembersResponse preview = change(HOST + "drain {} dry_run: true");
        assertEquals(
                List.of("mail", "tls", "web"),
                preview.getPoolsList().stream().map(PoolChange::getPool).toList());
        assertEquals(revision, preview.getRevision());
        assertEquals(revision, cluster.revision());

        ChangeMembersResponse drained = change(HOST + "drain {}");
        assertEquals(revision + 1, drained.getRevision());
        assertEquals(List.of("mail/a", "tls/a", "web/a"), drained.getMembersList());
        assertEquals(List.of("mail/a", "web/a"), names(drained.getChangesList()));
        assertEquals(preview.getChangesList(), drained.getChangesList());
        assertEquals(List.of(), drained.getWarningsList());

        ChangeMembersResponse repeated = change(HOST + "drain {}");
        assertEquals(drained.toBuilder().clearChanges().build(), repeated);
        call("Undo", "revision: " + drained.getRevision());
        assertEquals(before, cluster.exported());
    }

    @Test
    void retryDoesNotTouchMembersThatMatchOnlySince() throws Exception {
        start();
        String request = "selector { label_selector: 'rack=7' pool: 'mail' } drain {} options { request_id: 'r' }";
        ChangeMembersResponse first = change(request);
        assertEquals(List.of("mail/a"), first.getMembersList());
        call("SetLabels", "kind: OBJECT_KIND_MEMBER name: 'mail/b' labels { key: 'rack' value: '7' }");
        Site labelled = cluster.exported();
        assertEquals(first, change(request));
        assertEquals(labelled, cluster.exported());
    }

    @Test
    void selectorIsEvaluatedAgainAfterAConcurrentWrite() throws Exception {
        start();
        var concurrent = new AtomicBoolean(true);
        cluster.node.log.answer(command -> {
            if (command instanceof Command.Requested && concurrent.getAndSet(false)) {
                var _ = cluster.node.commit(new Command.DeleteMember("mail", "a"));
            }
            return cluster.node.commit(command);
        });
        assertEquals(List.of("tls/a", "web/a"), change(HOST + "drain {}").getMembersList());
    }

    @Test
    void holdCoversLinkedPoolsAndReleaseOrUndoEndsIt() throws Exception {
        start();
        long revision = cluster.revision();
        assertEquals(
                List.of("mail/a", "tls/a", "web/a"), names(change(HOST + HOLD).getChangesList()));
        assertEquals(3, timers().members().size());
        call("Undo", "revision: " + (revision + 1));
        assertEquals(Timers.none(), timers());
        assertEquals(revision + 3, change(HOST + HOLD).getRevision());
        assertEquals(revision + 4, change(HOST + "release {}").getRevision());
        assertEquals(Timers.none(), timers());
    }

    @Test
    void plainDrainCancelsADeadlineAndRampSparesEnabledMembers() throws Exception {
        start();
        var _ = change(HOST + "drain { deadline_millis: 600000 final_action: DRAIN_ACTION_DELETE }");
        assertEquals(2, timers().members().size());
        var _ = change(HOST + "drain {}");
        assertEquals(Timers.none(), timers());
        assertEquals(
                List.of("web/a"),
                names(change("selector { pool: 'web' } enable { ramp_millis: 600000 }")
                        .getChangesList()));
    }

    @Test
    void guardHoldsBackADrainOfAWholePoolAndTheResponseWarns() throws Exception {
        start();
        ChangeMembersResponse response = change("selector { pool: 'web' } drain {}");
        assertEquals(
                Stream.of("http on 10.99.0.20", "https on 10.99.0.20")
                        .map(
                                "this change leaves the serving listener %s without eligible members; 'lbctl undo' reverts it"
                                        ::formatted)
                        .toList(),
                response.getWarningsList());
        var holds = (ListGuardHoldsResponse) call("ListGuardHolds", "pools: 'web' revision: " + response.getRevision());
        assertEquals(Guard.GUARD_DISRUPTION, holds.getHolds(0).getGuard());
    }

    @Test
    void invalidRequestsChangeNothing() throws Exception {
        start();
        long revision = cluster.revision();
        refused(
                Code.NOT_FOUND,
                "no member matches labels 'rack=8' and host 10.20.0.2",
                () -> change("selector { label_selector: 'rack=8' hosts: '10.20.0.2' } drain {}"));
        refused(Code.NOT_FOUND, "no member matches pool 'empty'", () -> change("selector { pool: 'empty' } drain {}"));
        refused(Code.NOT_FOUND, "did you mean 'web'", () -> change("selector { pool: 'wbe' } drain {}"));
        refused(Code.INVALID_ARGUMENT, "selector is empty", () -> change("drain {}"));
        refused(Code.INVALID_ARGUMENT, "10.20.0.2:80", () -> change("selector { hosts: '10.20.0.2:80' } drain {}"));
        refused(Code.INVALID_ARGUMENT, "an action is required", () -> change(HOST));
        refused(Code.FAILED_PRECONDITION, "member drain web/a", () -> change("selector { pool: 'tls' } drain {}"));
        refused(Code.ABORTED, "999", () -> change(HOST + "drain {} options { expected_revision: 999 }"));
        refused(Code.INVALID_ARGUMENT, "kind must be", () -> delete("LISTENER", "http", ""));
        refused(Code.NOT_FOUND, "did you mean 'web'", () -> delete("POOL", "wbe", ""));
        assertEquals(revision, cluster.revision());
    }

    @Test
    void poolCascadeDeletesDependantsAndCanBeUndone() throws Exception {
        start();
        Site before = cluster.exported();
        long revision = cluster.revision();
        DeleteCascadeResponse preview = delete("POOL", "web", "dry_run: true");
        DeleteCascadeResponse deleted = delete("POOL", "web", "");
        assertEquals(revision + 1, deleted.getRevision());
        assertEquals(preview.getChangesList(), deleted.getChangesList());
        assertEquals(List.of("http", "https", "smtp", "tls", "web", "web/a", "web/b"), names(deleted.getChangesList()));
        assertEquals(3, deleted.getWarningsCount());
        assertTrue(deleted.getWarnings(2).contains("listener smtp loses its fallback pool"));
        assertTrue(deleted.getWarnings(0).contains("listener http on 10.99.0.20 out of service"));
        Listener smtp = cluster.exported().getListeners(0);
        assertEquals(List.of("smtp", ""), List.of(smtp.getName(), smtp.getFallbackPool()));
        call("Undo", "revision: " + deleted.getRevision());
        assertEquals(before, cluster.exported());
        assertEquals(List.of("empty"), names(delete("POOL", "empty", "").getChangesList()));
    }

    @Test
    void loadBalancerCascadeKeepsThePools() throws Exception {
        start();
        assertEquals(
                List.of("http", "https", "shop"),
                names(delete("LOAD_BALANCER", "shop", "").getChangesList()));
    }

    @Test
    void segmentCascadeIsSubjectToTheDisruptionGuard() throws Exception {
        start();
        refused(Code.FAILED_PRECONDITION, "--guard disruption", () -> delete("SEGMENT", "p2", ""));
        List.of("web", "tls", "mail")
                .forEach(pool -> call("SetPoolGuards", "pool: '%s' guards { moved_max_percent: 100 }".formatted(pool)));
        DeleteCascadeResponse deleted = delete("SEGMENT", "p2", "");
        assertEquals(List.of("mail/a", "mail/b", "p2", "web/a", "web/b"), names(deleted.getChangesList()));
        assertEquals(3, deleted.getWarningsCount());
    }

    @Test
    void linkingAServingPoolToAnEmptyOneWarns() throws InterruptedException {
        start();
        call("OverrideGuards", "pool: 'tls' guards: GUARD_DISRUPTION");
        var response = (UpdatePoolResponse)
                call("UpdatePool", "pool { name: 'tls' follow: 'empty' } update_mask { paths: 'follow' }");
        assertEquals(
                List.of(
                        "this change leaves the serving listener https on 10.99.0.20 without eligible members; 'lbctl undo' reverts it"),
                response.getWarningsList());
    }
}
