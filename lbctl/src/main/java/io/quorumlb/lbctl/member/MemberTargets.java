package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.option.InstallWaitOption;
import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.option.WaitOption;
import io.quorumlb.lbctl.output.ApplyView;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.proto.v1.ChangeMembersRequest;
import io.quorumlb.proto.v1.ChangeMembersResponse;
import io.quorumlb.proto.v1.MemberSelector;
import io.quorumlb.proto.v1.ObjectChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments of commands that change either one named member or all members that match a selector. */
final class MemberTargets {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "POOL/MEMBER",
            converter = MemberPath.Converter.class,
            description = "Member name, for example web/be1. Omit it to change all members that match -l, --host and"
                    + " --pool, as one revision.")
    private Optional<MemberPath> path = Optional.empty();

    @Option(
            names = {"-l", "--selector"},
            paramLabel = "SELECTOR",
            description = "Select members by label, for example rack=7,tier!=db.")
    private Optional<String> labels = Optional.empty();

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            description = "Select the members at an IP address, in all pools. Repeat it for more addresses.")
    private List<String> hosts = new ArrayList<>();

    @Option(names = "--pool", paramLabel = "POOL", description = "Select only members of this pool.")
    private Optional<String> pool = Optional.empty();

    @Mixin
    private final WaitOption wait;

    MemberTargets() {
        this(new InstallWaitOption());
    }

    MemberTargets(WaitOption wait) {
        this.wait = wait;
    }

    /**
     * Returns the named member; empty if the command selects members instead.
     *
     * @throws CommandFailure unless exactly one of the two forms is used
     */
    Optional<MemberWriteOptions> single() {
        boolean selects = labels.isPresent() || !hosts.isEmpty() || pool.isPresent();
        if (selects == path.isPresent()) {
            throw new CommandFailure(
                    ExitCode.USAGE, "specify either POOL/MEMBER or at least one of -l, --host and --pool");
        }
        // An unset shell variable must not widen the selection.
        if (Stream.concat(labels.stream(), pool.stream()).anyMatch(String::isBlank)) {
            throw new CommandFailure(ExitCode.USAGE, "-l and --pool must not be empty");
        }
        return path.map(member -> new MemberWriteOptions(member, wait));
    }

    /**
     * Applies an action to the selected members and waits for the requested level.
     *
     * @param action a request with only its action set
     */
    ExitCode changeSelected(Session session, ChangeMembersRequest.Builder action) {
        ChangeMembersRequest request = action.setSelector(MemberSelector.newBuilder()
                        .setLabelSelector(labels.orElse(""))
                        .addAllHosts(hosts)
                        .setPool(pool.orElse("")))
                .build();
        WaitLevel level = request.hasDrain() && wait.untilGone() ? WaitLevel.GONE : wait.level(WaitLevel.INSTALLED);
        if (level == WaitLevel.NONE || level == WaitLevel.COMMITTED) {
            return session.checked()
                    .writeAndCheckGuards(
                            stub -> stub.changeMembers(request),
                            MemberTargets::pools,
                            ChangeMembersResponse::getRevision,
                            ApplyView.DONE.converting());
        }
        if (level == WaitLevel.GONE) {
            session.waits().requireTimeForDrain();
        }
        List<MemberPath> selected = new ArrayList<>();
        var listed = new AtomicBoolean();
        ExitCode installed = session.checked()
                .writeAndVerifyAll(
                        stub -> {
                            ChangeMembersResponse response = stub.changeMembers(request);
                            selected.addAll(members(response));
                            listed.set(response.getMembersCount() + response.getDeletedMembersCount() > 0);
                            return response;
                        },
                        MemberTargets::pools,
                        _ -> List.of(),
                        _ -> selected.stream()
                                .filter(member -> level == WaitLevel.SERVING && !member.isAddress())
                                .toList(),
                        ChangeMembersResponse::getRevision,
                        ApplyView.DONE.converting());
        if (request.hasDrain() && level == WaitLevel.INSTALLED && installed == ExitCode.SUCCESS && listed.get()) {
            session.waits().reportConnections(selected);
        }
        if (level != WaitLevel.GONE || installed != ExitCode.SUCCESS) {
            return installed;
        }
        // The changes alone omit members that were already drained, which may still have connections.
        if (!listed.get()) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "the drain is committed, but the response to its retry does not list the selected members: run the command again to wait for them");
        }
        return session.waits().awaitDrained(selected);
    }

    /**
     * Returns the selected members, changed or not: repeating a drain that a guard holds back must not look like a
     * success. The response to a retry may list only the changes.
     */
    private static List<MemberPath> members(ChangeMembersResponse response) {
        return Stream.of(
                        response.getMembersList().stream(),
                        response.getDeletedMembersList().stream(),
                        response.getChangesList().stream().map(ObjectChange::getName))
                .flatMap(names -> names)
                .distinct()
                .map(MemberPath::of)
                .toList();
    }

    private static SortedSet<String> pools(ChangeMembersResponse response) {
        return members(response).stream().map(MemberPath::pool).collect(Collectors.toCollection(TreeSet::new));
    }
}
