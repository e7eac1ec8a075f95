package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.InstallTarget;
import io.quorumlb.lbctl.session.PagedList;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.Generation;
import io.quorumlb.proto.v1.ListGenerationsRequest;
import io.quorumlb.proto.v1.ListGenerationsResponse;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.PromoteMemberRequest;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Changes the primary of a single-primary pool. */
@Command(
        description =
                "Make a healthy member the primary of a single-primary pool. Resets the connections of the current primary, and waits until the nodes forward to the new one. It does not change the member's own role, such as a database's.",
        footer = {"# Switch to the standby", "lbctl pool promote db db2"})
public final class PoolPromote implements WriteCommand {
    private static final Duration WAIT_MAX = Duration.ofSeconds(60);

    @Parameters(index = "0", paramLabel = "POOL", description = "Pool name.")
    private String pool = "";

    @Parameters(index = "1", paramLabel = "MEMBER", description = "Member name.")
    private String member = "";

    @Override
    public ExitCode run(Session session) {
        var request = PromoteMemberRequest.newBuilder()
                .setPool(pool)
                .setMember(member)
                .build();
        long fence = session.writeSilently(stub -> stub.promoteMember(request)).getGeneration();
        session.report("promotion of %s/%s committed; waiting for the fence".formatted(pool, member));
        var history =
                ListGenerationsRequest.newBuilder().setPool(pool).setLimit(1).build();
        var latest = session.waits()
                .pollUntil(
                        WAIT_MAX,
                        stub -> stub.listGenerations(history),
                        response -> admitted(response, fence).isPresent());
        long generation = admitted(latest, fence)
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.FAILURE,
                        "pool %1$s has no primary yet: see 'lbctl status' and 'lbctl doctor'".formatted(pool)));
        ExitCode installed = session.waits().awaitInstalled(new InstallTarget(pool, generation, 0));
        var members = ListMembersRequest.newBuilder().setPool(pool).build();
        String primary = session
                .read(PagedList.of(
                        (stub, token) -> stub.listMembers(
                                members.toBuilder().setPageToken(token).build()),
                        ListMembersResponse::getNextPageToken))
                .getMembersList()
                .stream()
                .filter(status -> status.getEffectiveWeight() > 0)
                .map(status -> status.getMember().getName())
                .findFirst()
                .orElse("no member");
        if (!primary.equals(member)) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "%1$s is the primary of pool %2$s, not %3$s: see 'lbctl member explain %2$s/%3$s'"
                            .formatted(primary, pool, member));
        }
        session.report("%s is the primary of pool %s".formatted(member, pool));
        return installed;
    }

    /** Returns the pool's generation if it is no older than the fence and has a primary. */
    private static Optional<Long> admitted(ListGenerationsResponse response, long fence) {
        return response.getGenerationsList().stream()
                .filter(generation -> generation.getNumber() >= fence && generation.getEligible() > 0)
                .map(Generation::getNumber)
                .findFirst();
    }
}
