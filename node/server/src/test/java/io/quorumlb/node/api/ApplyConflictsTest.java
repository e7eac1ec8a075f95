package io.quorumlb.node.api;

import static io.quorumlb.node.api.CallAssertions.refused;
import static io.quorumlb.node.api.StandaloneCluster.SITE;
import static io.quorumlb.node.api.StandaloneCluster.changed;
import static io.quorumlb.node.api.StandaloneCluster.describe;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status.Code;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.WriteOptions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Applying a manifest never silently overwrites a concurrent write. */
@Tag("slow")
class ApplyConflictsTest {
    private final StandaloneCluster site = new StandaloneCluster();

    ApplyConflictsTest() throws IOException {
        // Only the field initializers throw.
    }

    @AfterEach
    void close() {
        site.close();
    }

    @Test
    void unexpectedRevisionIsReported() {
        var _ = site.apply(SITE);
        ApplyRequest.Builder request = ApplyRequest.newBuilder()
                .setSite(changed(wanted -> wanted.getMembersBuilder(0).setWeight(50)));
        refused(
                Code.ABORTED,
                "the configuration is at revision 1, but 7 was expected",
                () -> site.api().apply(request.setOptions(expecting(7)).build()));
        refused(
                Code.INVALID_ARGUMENT,
                "options.expected_revision 18446744073709551615 is outside 0..",
                () -> site.api().apply(request.setOptions(expecting(-1)).build()));
        assertEquals(
                2, site.api().apply(request.setOptions(expecting(1)).build()).getRevision());
    }

    /** Two operators export, edit and apply: the second would undo what the first has done. */
    @Test
    void manifestFromAnOlderRevisionChangesNothing() {
        var _ = site.apply(SITE);
        Site first = site.exported().toBuilder().setRevision(1).build();
        Site second = first.toBuilder().build();
        assertEquals(2, site.apply(weighing(first, 50)).getRevision());
        refused(
                Code.ABORTED,
                "the configuration is at revision 2, but 1 was expected",
                () -> site.apply(weighing(second, 70)));
        assertEquals(50, site.exported().getMembers(0).getWeight());
        assertEquals(List.of(), describe(site.apply(weighing(first, 50))), "what is so already is no change");
        ApplyRequest known = ApplyRequest.newBuilder()
                .setSite(weighing(second, 70))
                .setOptions(expecting(2))
                .build();
        assertEquals(
                List.of("SET MEMBER web/be1 weight 50 -> 70"),
                describe(site.api().apply(known.toBuilder().setDryRun(true).build())));
        assertEquals(3, site.api().apply(known).getRevision());
    }

    private static Site weighing(Site site, int weight) {
        var changed = site.toBuilder();
        changed.getMembersBuilder(0).setWeight(weight);
        return changed.build();
    }

    private static WriteOptions.Builder expecting(long revision) {
        return WriteOptions.newBuilder().setExpectedRevision(revision);
    }

    /** What is done does not come again, whatever has been changed meanwhile. */
    @Test
    void retryReturnsTheFirstResult() {
        ApplyRequest request = ApplyRequest.newBuilder()
                .setSite(SITE)
                .setOptions(WriteOptions.newBuilder().setRequestId("site-1"))
                .build();
        assertEquals(1, site.api().apply(request).getRevision());
        site.node.commit(Command.setMemberWeight("web", "be2", 7));
        assertEquals(1, site.api().apply(request).getRevision());
        assertEquals(
                7,
                site.api().export(ExportRequest.getDefaultInstance()).getSite().getMembersList().stream()
                        .filter(member -> member.getName().equals("be2"))
                        .findFirst()
                        .orElseThrow()
                        .getWeight());
        refused(
                Code.INVALID_ARGUMENT,
                "'site-1' was already used for a different write",
                () -> site.api().apply(request.toBuilder().setPrune(true).build()));
    }

    @Test
    void concurrentChangeIsDetected() {
        var _ = site.apply(SITE);
        AtomicInteger proposals = new AtomicInteger();
        site.node.log.answer(command -> {
            if (command instanceof Command.Requested && proposals.getAndIncrement() == 0) {
                site.node.commit(Command.setMemberWeight("web", "be2", 7));
            }
            return site.node.commit(command);
        });
        ApplyResponse response =
                site.apply(changed(wanted -> wanted.getMembersBuilder(0).setWeight(50)));
        assertEquals(2, proposals.get());
        assertEquals(
                List.of("SET MEMBER web/be1 weight 100 -> 50", "SET MEMBER web/be2 weight 7 -> 100"),
                describe(response));
        assertEquals(3, response.getRevision());
    }

    /** What this node has applied says that there is nothing to do; the log knows better. */
    @Test
    void noOpIsConfirmedByTheRaftLog() {
        var _ = site.apply(SITE);
        AtomicInteger proposals = new AtomicInteger();
        site.node.log.answer(command -> {
            if (proposals.getAndIncrement() == 0) {
                site.node.commit(Command.setMemberWeight("web", "be2", 7));
            }
            return site.node.commit(command);
        });
        assertEquals(List.of("SET MEMBER web/be2 weight 7 -> 100"), describe(site.apply(SITE)));
    }

    @Test
    void laggingNodeReportsThatItCannotCatchUp() {
        var _ = site.apply(SITE);
        site.node.log.answer(_ -> new ProposeOutcome.Committed(new Outcome.Rejected(
                Outcome.Cause.CHANGED, "expected_revision", "the configuration is at revision 9")));
        refused(Code.UNAVAILABLE, "has applied only revision 1", () -> site.apply(SITE));
    }

    @Test
    void repeatedConflictsAbortTheCall() {
        var _ = site.apply(SITE);
        AtomicInteger weight = new AtomicInteger(200);
        site.node.log.answer(command -> {
            if (command instanceof Command.Requested) {
                site.node.commit(Command.setMemberWeight("web", "be2", weight.incrementAndGet()));
            }
            return site.node.commit(command);
        });
        refused(
                Code.ABORTED,
                "read it again and retry",
                () -> site.apply(changed(wanted -> wanted.getMembersBuilder(0).setWeight(50))));
        assertEquals(450, weight.get());
        assertEquals(100, site.exported().getMembers(0).getWeight());
    }

    private static Site newPool() {
        return Site.newBuilder()
                .addPools(SITE.getPools(0).toBuilder().setName("shop"))
                .build();
    }

    @Test
    void newServiceSucceedsAlthoughAnotherWritePrecedesEachAttempt() {
        var _ = site.apply(SITE);
        AtomicInteger proposals = new AtomicInteger();
        site.node.log.answer(command -> {
            if (command instanceof Command.Requested) {
                site.node.commit(Command.setMemberWeight("web", "be2", proposals.incrementAndGet()));
            }
            return site.node.commit(command);
        });

        assertEquals(List.of("CREATE POOL shop"), describe(site.apply(newPool())));
        assertEquals(2, proposals.get());
    }

    @Test
    void newServiceThatAnotherClientCreatesMeanwhileIsNoChange() {
        var _ = site.apply(SITE);
        AtomicInteger proposals = new AtomicInteger();
        site.node.log.answer(command -> {
            if (command instanceof Command.Requested write && proposals.incrementAndGet() <= 2) {
                site.node.commit(proposals.get() == 1 ? Command.setMemberWeight("web", "be2", 7) : write.command());
            }
            return site.node.commit(command);
        });

        assertEquals(List.of(), describe(site.apply(newPool())));
    }

    @Test
    void withoutALeaderNothingIsWritten() {
        var _ = site.apply(SITE);
        site.node.log.answer(_ -> new ProposeOutcome.Unknown("no majority has answered in time"));
        refused(
                Code.UNKNOWN,
                "may still be committed",
                () -> site.apply(changed(wanted -> wanted.getMembersBuilder(0).setWeight(50))));
    }
}
