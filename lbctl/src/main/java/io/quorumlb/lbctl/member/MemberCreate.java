package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.object.AddressName;
import io.quorumlb.lbctl.object.MemberSetupHint;
import io.quorumlb.lbctl.object.ObjectPages;
import io.quorumlb.lbctl.option.BalanceOptions;
import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.option.HostPort;
import io.quorumlb.lbctl.option.InstallWaitOption;
import io.quorumlb.lbctl.option.LabelOptions;
import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.CreateMemberRequest;
import io.quorumlb.proto.v1.CreateMemberResponse;
import io.quorumlb.proto.v1.Member;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates a member. */
@Command(
        description = "Add a member to a pool. Member commands also select it by the pool's labels.",
        footer = {
            "# Add a member and wait until it receives traffic",
            "lbctl member create web/be5 10.20.0.6:8080 --wait serving"
        })
public final class MemberCreate implements WriteCommand {
    @Parameters(
            index = "0",
            paramLabel = "POOL/NAME",
            description =
                    "The pool and a name that is unique within it. With --pool, only the name; without a name, the"
                            + " member is named after its address.")
    private String first = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "ADDRESS[:PORT]",
            description = "Address and port, for example 10.20.0.2:8080 or [fd00:20::2]:8080. The port defaults to"
                    + " that of the pool's other members.")
    private Optional<String> second = Optional.empty();

    @Option(names = "--pool", paramLabel = "POOL", description = "Pool to add the member to.")
    private Optional<String> poolOption = Optional.empty();

    @Option(
            names = "--segment",
            paramLabel = "SEGMENT",
            description = "Segment of the member. Default: the segment that contains the address, or else the one"
                    + " with a router.")
    private Optional<String> segment = Optional.empty();

    @Option(
            names = "--weight",
            paramLabel = "N",
            converter = CountConverter.Weight.class,
            description = "Relative share of the slots, 0..1000. Default: 100.")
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
                    "Rank in a single-primary pool, 0..1000. The healthy member with the highest becomes the next primary. Default: 0.")
    private int priority;

    @Option(names = "--mac", paramLabel = "MAC", description = "Static MAC address. Default: resolved by ARP/ND.")
    private String mac = "";

    @Mixin
    private final LabelOptions labels = new LabelOptions();

    @Mixin
    private final InstallWaitOption wait = new InstallWaitOption();

    @Override
    public ExitCode run(Session session) {
        WaitLevel level = wait.level(WaitLevel.COMMITTED);
        MemberPath path = path();
        String pool = path.pool();
        String name = path.member();
        String address = withPort(second.orElse(first), pool, session);
        Member.Builder member = Member.newBuilder()
                .setName(name)
                .setAddress(address)
                .setPool(pool)
                .setSegment(segment.orElse(""))
                .setStaticMac(mac)
                .setPriority(priority)
                .setAdmin(AdminState.ADMIN_STATE_ENABLED)
                .putAllLabels(labels.labels());
        weight.ifPresent(member::setWeight);
        maxConnections.ifPresent(member::setMaxConnections);
        var request = CreateMemberRequest.newBuilder().setMember(member).build();
        ExitCode written = session.checked()
                .writeAndWait(
                        level,
                        stub -> stub.createMember(request),
                        pool,
                        CreateMemberResponse::getRevision,
                        "member " + name + " created",
                        (response, page) -> page.line("member %s created with id %d, revision %d"
                                .formatted(name, response.getId(), response.getRevision())));
        MemberSetupHint.reportIfDirect(session, pool);
        return level == WaitLevel.SERVING && written == ExitCode.SUCCESS
                ? session.waits().awaitServing(List.of(new MemberPath(pool, name)))
                : written;
    }

    private MemberPath path() {
        int slash = first.indexOf('/');
        if (second.isEmpty() && (slash >= 0 || poolOption.isEmpty())) {
            throw usage("missing argument ADDRESS[:PORT]; write for example web/be3 10.20.0.3:8080");
        }
        if (slash >= 0) {
            var path = new MemberPath(first.substring(0, slash), first.substring(slash + 1));
            if (poolOption.filter(pool -> !pool.equals(path.pool())).isPresent()) {
                throw usage("'%s' names another pool than --pool %s".formatted(first, poolOption.get()));
            }
            return path;
        }
        String pool = poolOption.orElseThrow(
                () -> usage("the pool is missing: write POOL/%s, or add --pool POOL".formatted(first)));
        return new MemberPath(
                pool,
                second.isPresent()
                        ? first
                        : AddressName.of(HostPort.parse("ADDRESS[:PORT]", first).address()));
    }

    /** Appends the port that all members of the pool have, unless the address has one. */
    private static String withPort(String address, String pool, Session session) {
        HostPort given = HostPort.parse("ADDRESS[:PORT]", address);
        if (given.port() != 0) {
            return address;
        }
        List<Integer> ports = session.read(ObjectPages.members(pool)).getMembersList().stream()
                .map(status -> HostPort.parse("address", status.getMember().getAddress())
                        .port())
                .distinct()
                .toList();
        if (ports.size() != 1) {
            throw usage("ADDRESS[:PORT]: '%s' needs a port, because the members of pool %s have no common one"
                    .formatted(address, pool));
        }
        return new HostPort(given.address(), ports.getFirst()).toString();
    }

    private static CommandFailure usage(String message) {
        return new CommandFailure(ExitCode.USAGE, message);
    }
}
