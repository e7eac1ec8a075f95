package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.object.ObjectUpdate;
import io.quorumlb.lbctl.option.BalanceOptions;
import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.option.InstallWaitOption;
import io.quorumlb.lbctl.option.LabelUpdateOptions;
import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.InstallTarget;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.UpdateMemberRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Updates a member in one revision. */
@Command(
        description =
                "Update a member. Sets the weight, priority, connection limit, MAC address and labels in one revision. Omitted options keep their current values.",
        footer = "lbctl member set web/be1 --weight 50 --label rack=7")
public final class MemberSet implements WriteCommand {
    private static final String NONE = "none";

    @SuppressWarnings("NullAway.Init") // required, so picocli sets it before the command runs
    @Parameters(
            paramLabel = "POOL/MEMBER",
            converter = MemberPath.Converter.class,
            description = "Member name, for example web/be1.")
    private MemberPath path;

    @Option(
            names = "--weight",
            paramLabel = "N",
            converter = CountConverter.Weight.class,
            description = "Relative share of the slots, 0..1000. A member with weight 0 receives no traffic.")
    private Optional<Integer> weight = Optional.empty();

    @Option(
            names = "--max-connections",
            paramLabel = "N",
            converter = CountConverter.Connections.class,
            description = BalanceOptions.MEMBER_LIMIT_HELP)
    private Optional<Integer> maxConnections = Optional.empty();

    @Option(
            names = "--priority",
            paramLabel = "N",
            converter = CountConverter.Priority.class,
            description =
                    "Rank in a single-primary pool, 0..1000. The healthy member with the highest becomes the next primary.")
    private Optional<Integer> priority = Optional.empty();

    @Option(names = "--mac", paramLabel = "MAC", description = "Static MAC address, or none to use ARP/ND.")
    private Optional<String> mac = Optional.empty();

    @Mixin
    private final LabelUpdateOptions labels = new LabelUpdateOptions();

    @Mixin
    private final InstallWaitOption wait = new InstallWaitOption();

    @Override
    public ExitCode run(Session session) {
        WaitLevel level = wait.level(WaitLevel.COMMITTED);
        // Validate the options before sending any request.
        var _ = update(Member.getDefaultInstance());
        var request = ListMembersRequest.newBuilder()
                .setPool(path.pool())
                .setName(path.member())
                .build();
        var revision = new AtomicLong();
        ExitCode result = session.change(List.of(path.pool()), stub -> stub.listMembers(request), current -> {
            Member before = ObjectUpdate.only(current.getMembersList()).getMember();
            return stub -> {
                ApplyResponse response = write(stub, new ObjectUpdate<>(before, update(before), current.getRevision()));
                revision.set(response.getRevision());
                return response;
            };
        });
        if (level == WaitLevel.INSTALLED || level == WaitLevel.SERVING) {
            result = session.waits().awaitInstalled(new InstallTarget(path.pool(), 0, revision.get()));
        }
        return level == WaitLevel.SERVING && result == ExitCode.SUCCESS
                ? session.waits().awaitServing(List.of(path))
                : result;
    }

    private static ApplyResponse write(ControlServiceBlockingStub stub, ObjectUpdate<Member> update) {
        return update.send(
                stub,
                (mask, options) -> stub.updateMember(UpdateMemberRequest.newBuilder()
                        .setMember(update.after())
                        .setUpdateMask(mask)
                        .setOptions(options)
                        .build()));
    }

    private Member update(Member before) {
        Member.Builder member = before.toBuilder().clearLabels().putAllLabels(labels.applyTo(before.getLabelsMap()));
        weight.ifPresent(member::setWeight);
        priority.ifPresent(member::setPriority);
        maxConnections.ifPresent(member::setMaxConnections);
        mac.ifPresent(address -> member.setStaticMac(address.equals(NONE) ? "" : address));
        return member.build();
    }
}
