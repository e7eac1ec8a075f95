package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.object.AddressName;
import io.quorumlb.lbctl.option.DurationConverter;
import io.quorumlb.lbctl.option.HostPort;
import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.Rejection;
import io.quorumlb.lbctl.session.PagedList;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.CreateMemberRequest;
import io.quorumlb.proto.v1.CreateMemberResponse;
import io.quorumlb.proto.v1.DrainAction;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.DrainMemberResponse;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Replaces a member without reducing the pool's capacity at any point. */
@Command(
        description =
                "Replace a member without losing capacity. Adds the new member with the same weight, limit and labels, waits"
                        + " until it serves, then drains the old member and deletes it at the deadline. The old member is unchanged"
                        + " until the new one serves. After an interruption, repeat the command to resume.",
        footer = "lbctl member replace web/be1 10.20.0.9 --deadline 30m")
public final class MemberReplace implements WriteCommand {
    @SuppressWarnings("NullAway.Init") // required, so picocli sets it before the command runs
    @Parameters(
            index = "0",
            paramLabel = "POOL/MEMBER",
            converter = MemberPath.Converter.class,
            description = "Member to replace, for example web/be1.")
    private MemberPath old;

    @Parameters(
            index = "1",
            paramLabel = "ADDRESS[:PORT]",
            description =
                    "Address of the new member, for example 10.20.0.9 or [fd00:20::9]:8080. The port defaults to the old member's.")
    private String address = "";

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "Name of the new member. Default: the old name with a numeric suffix, or the new address if the old member is named after its own.")
    private String name = "";

    @Option(
            names = "--segment",
            paramLabel = "SEGMENT",
            description = "Segment that contains the new address. Default: the old member's segment.")
    private String segment = "";

    @Option(
            names = "--deadline",
            paramLabel = "TIME",
            converter = DurationConverter.Hold.class,
            description = "Time the old member keeps its connections before it is deleted, 1s..7d. Default: 1h.")
    private Duration deadline = Duration.ofHours(1);

    @Override
    public ExitCode run(Session session) {
        var all = ListMembersRequest.newBuilder().setPool(old.pool()).build();
        List<Member> members = session.read(PagedList.members(all)).getMembersList().stream()
                .map(MemberStatus::getMember)
                .toList();
        Optional<Member> before = find(members, member -> member.getName().equals(old.member()));
        Optional<Member> existing = before.flatMap(
                        member -> find(members, other -> other.getAddress().equals(newAddress(member))))
                .or(() -> find(members, other -> other.getAddress().equals(address)));
        if (before.isEmpty()) {
            if (existing.isPresent()) {
                session.report("%s has already been replaced by %s/%s"
                        .formatted(old, old.pool(), existing.get().getName()));
                return ExitCode.SUCCESS;
            }
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "member '%s' does not exist; see 'lbctl member list --pool %s'".formatted(old, old.pool()));
        }
        if (existing.equals(before)) {
            throw new CommandFailure(
                    ExitCode.USAGE, "%s already has address %s".formatted(old, newAddress(before.get())));
        }
        var next = new MemberPath(
                old.pool(),
                existing.map(Member::getName)
                        .orElseGet(() -> name.isEmpty() ? defaultName(before.get(), members) : name));
        if (session.isDryRun()) {
            session.report("once %s serves, %s would be drained, and deleted %s later"
                    .formatted(next, old, DurationText.of(deadline)));
        }
        ExitCode created = existing.isPresent() ? ExitCode.SUCCESS : create(session, before.get(), next);
        if (created != ExitCode.SUCCESS
                || (!session.isDryRun() && session.waits().awaitServing(List.of(next)) != ExitCode.SUCCESS)) {
            session.report("%s is unchanged; repeat the command to resume, or remove %s with 'lbctl member delete %s'"
                    .formatted(old, next.member(), next));
            return ExitCode.FAILURE;
        }
        return drain(session);
    }

    private static Optional<Member> find(List<Member> members, Predicate<Member> predicate) {
        return members.stream().filter(predicate).findFirst();
    }

    /** Returns the new address with a port, in the cluster's canonical form. */
    private String newAddress(Member before) {
        String port = before.getAddress().substring(before.getAddress().lastIndexOf(':') + 1);
        try {
            IpAddress host = IpAddress.parse(address);
            return address.indexOf(':') < 0 ? "%s:%s".formatted(host, port) : "[%s]:%s".formatted(host, port);
        } catch (IllegalArgumentException _) {
            // The address already has a port, or it is invalid and the cluster will reject it.
            return address;
        }
    }

    /** A name that is an address, as {@code service create} assigns it, would mislead on another server. */
    private String defaultName(Member before, List<Member> members) {
        if (!old.member().matches(Pattern.quote(addressName(before.getAddress())) + "([_-]\\d+)?")) {
            return nextFreeName(old.member().replaceFirst("-\\d{1,4}$", ""), members);
        }
        String renamed = addressName(newAddress(before));
        return isTaken(members, renamed) ? nextFreeName(renamed, members) : renamed;
    }

    private static String addressName(String addressAndPort) {
        return AddressName.of(HostPort.parse("ADDRESS[:PORT]", addressAndPort).address());
    }

    /** Returns the stem with the next free suffix: be1-2, then be1-3. */
    private static String nextFreeName(String stem, List<Member> members) {
        int number = 2;
        while (isTaken(members, stem + "-" + number)) {
            number++;
        }
        return stem + "-" + number;
    }

    private static boolean isTaken(List<Member> members, String candidate) {
        return members.stream().anyMatch(member -> member.getName().equals(candidate));
    }

    private ExitCode create(Session session, Member before, MemberPath next) {
        var request = CreateMemberRequest.newBuilder()
                .setMember(Member.newBuilder()
                        .setName(next.member())
                        .setPool(next.pool())
                        .setAddress(newAddress(before))
                        .setSegment(segment.isEmpty() ? before.getSegment() : segment)
                        .setWeight(before.getWeight())
                        .setMaxConnections(before.getMaxConnections())
                        .setPriority(before.getPriority())
                        .setAdmin(AdminState.ADMIN_STATE_ENABLED)
                        .putAllLabels(before.getLabelsMap()))
                .build();
        try {
            return session.checked()
                    .writeAndWait(
                            WaitLevel.COMMITTED,
                            stub -> stub.createMember(request),
                            next.pool(),
                            CreateMemberResponse::getRevision,
                            "%s created at %s".formatted(next, newAddress(before)));
        } catch (CommandFailure failure) {
            Optional<String> followed = failure.rejection().flatMap(Rejection::followedPool);
            if (followed.isPresent()) {
                throw new CommandFailure(
                        ExitCode.FAILURE,
                        "rejected: pool '%s' follows '%s'; run 'lbctl member replace %s/%s %s' to replace the member in both"
                                .formatted(old.pool(), followed.get(), followed.get(), old.member(), address));
            }
            throw failure;
        }
    }

    private ExitCode drain(Session session) {
        var request = DrainMemberRequest.newBuilder()
                .setPool(old.pool())
                .setMember(old.member())
                .setDeadlineMillis(deadline.toMillis())
                .setFinalAction(DrainAction.DRAIN_ACTION_DELETE)
                .build();
        return session.checked()
                .writeAndWait(
                        WaitLevel.INSTALLED,
                        stub -> stub.drainMember(request),
                        old.pool(),
                        DrainMemberResponse::getRevision,
                        "%s drained, will be deleted in %s even if connections remain"
                                .formatted(old, DurationText.of(deadline)));
    }
}
