package io.quorumlb.lbctl.deploy;

import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.output.NameList;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.LongLivedClient;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberRunStep;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.proto.v1.RunAction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Runs a command for each selected member while that member is out of service. */
@Command(
        description = {
            "Drain a member, run a command such as a deploy, wait for health and enable the member again."
                    + " With -l, --host or --pool, do that for each matching host in turn."
                    + " The first failure stops the run and leaves that member drained."
                    + " Concurrent runs wait for each other and never empty a pool.",
            "The command runs without a shell. Its environment has LB_POOL, LB_MEMBER, LB_ADDRESS, LB_HOST and LB_PORT of"
                    + " the turn's first member, LB_MEMBERS and LB_HOSTS with all of them, and LB_RUN.",
            "--timeout limits each wait for another run, a guard or an unavailable cluster; its default is 15m."
        },
        footer = {
            "# Deploy to one member",
            "lbctl member run web/be1 -- ./deploy.sh",
            "# Restart the hosts of a pool in turn",
            "lbctl member run --pool web --deadline 2m -- sh -c 'ssh $LB_HOST systemctl restart app'",
            "# Continue a run that has stopped",
            "lbctl member run --resume 3f9a1c07 -- ./deploy.sh"
        })
public final class MemberRun implements WriteCommand {
    private static final Duration TIMEOUT_DEFAULT = Duration.ofMinutes(15);
    private static final String LABEL = "label:";

    @SuppressWarnings("NullAway.Init") // picocli sets it before the command runs
    @Spec
    private CommandSpec spec;

    @Parameters(
            arity = "0..*",
            paramLabel = "[POOL/MEMBER] -- COMMAND [ARGUMENT...]",
            description = "The member, unless options select the members; then the command after two dashes.")
    private List<String> arguments = new ArrayList<>();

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

    @Option(
            names = "--group-by",
            paramLabel = "host|name|member|label:KEY",
            description = "The selected members that share a turn: those at one address (host), those with one"
                    + " name, none (member), or those with one value of a label. Default: host.")
    private String groupBy = "host";

    @Option(
            names = "--selected-only",
            description = "Do not drain the members of other pools that have a selected member's address and port.")
    private boolean selectedOnly;

    @Option(
            names = "--resume",
            paramLabel = "RUN",
            description = "Take over the members that a stopped or killed run has not finished.")
    private Optional<String> resume = Optional.empty();

    @Option(
            names = "--cancel",
            paramLabel = "RUN",
            description = "Free the members of a stopped or killed run. Drained ones stay drained. Takes no command.")
    private Optional<String> cancel = Optional.empty();

    @Mixin
    private final RunOptions options = new RunOptions();

    @Override
    public ExitCode run(Session session) {
        List<String> argv = commandArguments();
        Optional<MemberPath> named = named(arguments.subList(0, arguments.size() - argv.size()));
        requireOneSelection(named, argv);
        Set<String> addresses = hosts.stream().map(MemberRun::address).collect(Collectors.toSet());
        Function<Member, String> group = group();
        var command = new ExternalCommand(argv, options.commandTimeout);
        if (cancel.isEmpty()) {
            command.requireExecutable();
        }
        try (LongLivedClient client = session.openClient();
                var interruption = new Interruption()) {
            // The first requests are not retried, so that a wrong endpoint fails at once.
            var targets = new RunTargets(client);
            List<MemberStatus> selected = select(targets, named, addresses);
            List<MemberStatus> sharing = sharingServers(targets, selected, session);
            List<MemberStatus> members = Stream.concat(selected.stream(), sharing.stream())
                    .distinct()
                    .toList();
            List<MemberPath> paths = Turn.paths(members);
            Set<MemberPath> indirect = Set.copyOf(Turn.paths(sharing));
            String id = cancel.orElseGet(() -> HexFormat.of().toHexDigits(new SecureRandom().nextInt()));
            var cluster = new RunClient(client, id, session.timeout(TIMEOUT_DEFAULT), interruption, session::report);
            if (cancel.isPresent()) {
                cancel(cluster, members, paths, session);
            } else if (session.isDryRun()) {
                showTurns(session, members, Turn.of(members, indirect, group, targets));
            } else {
                MemberRunStep.Builder claim = cluster.step(RunAction.RUN_ACTION_CLAIM, paths)
                        .setOwner(owner())
                        .setResumes(resume.orElse(""));
                try {
                    new Rollout(cluster, new RunTargets(cluster), options, interruption, session::report)
                            .run(paths, indirect, claim, group, command);
                } catch (CommandFailure failure) {
                    // After a signal, the JVM ends as soon as the interruption is closed.
                    failure.lines().forEach(session::report);
                    return failure.code();
                }
            }
        }
        return ExitCode.SUCCESS;
    }

    /** Returns the arguments after the two dashes, which picocli does not tell apart from those before. */
    private List<String> commandArguments() {
        List<String> line = spec.root().commandLine().getParseResult().originalArgs();
        int dashes = line.indexOf("--");
        return dashes < 0 ? List.of() : line.subList(dashes + 1, line.size());
    }

    private static Optional<MemberPath> named(List<String> before) {
        if (before.size() > 1) {
            throw usage("unexpected argument '%s': put two dashes before the command, as in web/be1 -- ./deploy.sh"
                    .formatted(before.get(1)));
        }
        try {
            return before.stream().findFirst().map(new MemberPath.Converter()::convert);
        } catch (TypeConversionException e) {
            throw usage(e.getMessage() + "; for a whole pool use --pool, and put two dashes before the command");
        }
    }

    private void requireOneSelection(Optional<MemberPath> named, List<String> argv) {
        boolean selects = labels.isPresent() || !hosts.isEmpty() || pool.isPresent();
        if (Stream.of(named.isPresent(), selects, resume.isPresent(), cancel.isPresent())
                        .filter(given -> given)
                        .count()
                != 1) {
            throw usage("specify one of POOL/MEMBER, a selection by -l, --host and --pool, --resume and --cancel");
        }
        // An unset shell variable must not widen the selection.
        if (Stream.of(labels, pool, resume, cancel).flatMap(Optional::stream).anyMatch(String::isBlank)) {
            throw usage("-l, --pool, --resume and --cancel must not be empty");
        }
        if (argv.isEmpty() != cancel.isPresent()) {
            throw usage(
                    argv.isEmpty()
                            ? "the command is missing: add it after two dashes, as in web/be1 -- ./deploy.sh"
                            : "--cancel takes no command; to continue the run, use --resume");
        }
    }

    private static String address(String text) {
        try {
            return IpAddress.parse(text).toString();
        } catch (IllegalArgumentException e) {
            throw usage("--host: " + e.getMessage());
        }
    }

    private Function<Member, String> group() {
        if (groupBy.startsWith(LABEL) && groupBy.length() > LABEL.length()) {
            String key = groupBy.substring(LABEL.length());
            return member -> member.containsLabels(key) ? LABEL + member.getLabelsOrThrow(key) : Turn.host(member);
        }
        return switch (groupBy) {
            case "host" -> Turn::host;
            case "name" -> Member::getName;
            case "member" -> member -> Turn.path(member).toString();
            default -> throw usage("--group-by: '%s' is not host, name, member or label:KEY".formatted(groupBy));
        };
    }

    /** Returns the selected members from their source pools. */
    private List<MemberStatus> select(RunTargets targets, Optional<MemberPath> named, Set<String> addresses) {
        Optional<String> earlier = resume.or(() -> cancel);
        var request = ListMembersRequest.newBuilder()
                .setPool(named.map(MemberPath::pool).or(() -> pool).orElse(""))
                .setName(named.map(MemberPath::member).orElse(""))
                .setLabelSelector(labels.orElse(""))
                .build();
        List<MemberStatus> members = targets.current(targets.list(request).stream()
                .filter(status ->
                        earlier.stream().allMatch(status.getTimers().getClaim().getRun()::equals))
                .map(MemberStatus::getMember)
                .filter(member -> addresses.isEmpty() || addresses.contains(Turn.host(member)))
                .map(Turn::path)
                .toList());
        if (members.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    earlier.map("run %s has no unfinished members: 'lbctl member list' shows the runs"::formatted)
                            .orElse("no member matches: 'lbctl member list -o wide' shows addresses and labels"));
        }
        return members;
    }

    /** Returns the members that must be drained with the selected ones, because the command stops their servers too. */
    private List<MemberStatus> sharingServers(RunTargets targets, List<MemberStatus> members, Session session) {
        if (resume.isPresent() || cancel.isPresent()) {
            return members.stream()
                    .filter(status -> status.getTimers().getClaim().getIndirect())
                    .toList();
        }
        List<MemberStatus> others = selectedOnly ? List.of() : targets.othersOnSameServers(members);
        if (!others.isEmpty()) {
            session.report("also draining %s, at the same address and port; --selected-only leaves them in service"
                    .formatted(NameList.of(Turn.paths(others).stream()
                            .map(MemberPath::toString)
                            .toList())));
        }
        return others;
    }

    private static void cancel(RunClient cluster, List<MemberStatus> members, List<MemberPath> paths, Session session) {
        cluster.commitOnce(cluster.step(RunAction.RUN_ACTION_RELEASE, paths));
        session.report("run %s is cancelled".formatted(cluster.run()));
        members.stream()
                .filter(status -> status.getTimers().getClaim().getDrainedByRun())
                .forEach(status -> session.report("%1$s stays drained; to return it: lbctl member enable %1$s"
                        .formatted(Turn.path(status.getMember()))));
    }

    private static void showTurns(Session session, List<MemberStatus> members, List<Turn> turns) {
        session.print(ListMembersResponse.newBuilder().addAllMembers(members).build(), (_, page) -> {
            for (int i = 0; i < turns.size(); i++) {
                page.line("turn %d: %s".formatted(i + 1, turns.get(i)));
            }
        });
    }

    /** Describes this process, so that an operator can tell whether it still runs. */
    private static String owner() {
        String host;
        try {
            host = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException _) {
            host = "unknown";
        }
        return "%.64s@%.64s, pid %d"
                .formatted(
                        System.getProperty("user.name"),
                        host,
                        ProcessHandle.current().pid());
    }

    private static CommandFailure usage(String message) {
        return new CommandFailure(ExitCode.USAGE, message);
    }
}
