package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.option.HostPort;
import io.quorumlb.lbctl.option.SelectorOption;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.PagedList;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.MemberStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists members and each node's observation of them. */
@Command(
        description = "List members with their health and traffic, including deleted ones that still have traffic.",
        footer = {
            "# List the members of one pool",
            "lbctl member list web",
            "# Show every node's observation of the members in rack 7",
            "lbctl member list -l rack=7 -o wide"
        })
public final class MemberList implements SessionCommand {
    @Parameters(paramLabel = "POOL", arity = "0..1", description = "List only the members of this pool or service.")
    private String pool = "";

    @Option(names = "--pool", paramLabel = "POOL", description = "Same as the POOL argument.")
    private Optional<String> poolOption = Optional.empty();

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            description = "List only the members at an IP address. Repeat it for more addresses.")
    private List<String> hosts = new ArrayList<>();

    @Mixin
    private final SelectorOption options = new SelectorOption();

    @Override
    public ExitCode run(Session session) {
        var request = ListMembersRequest.newBuilder()
                .setPool(poolOption.filter(name -> !name.isEmpty()).orElse(pool))
                .setLabelSelector(options.selector())
                .setIncludeTraffic(true)
                .setIncludeDeleted(true)
                .build();
        List<IpAddress> addresses =
                hosts.stream().map(host -> HostPort.address("--host", host)).toList();
        PagedList<ListMembersResponse> all = PagedList.members(request);
        session.showAll(
                addresses.isEmpty()
                        ? all
                        : new PagedList<>(
                                all.fetch().andThen(page -> at(addresses, page)), all.nextToken(), all.merge()),
                new MembersView());
        return ExitCode.SUCCESS;
    }

    private static ListMembersResponse at(List<IpAddress> addresses, ListMembersResponse page) {
        return page.toBuilder()
                .clearMembers()
                .addAllMembers(at(addresses, page.getMembersList()))
                .clearDeletedMembers()
                .addAllDeletedMembers(at(addresses, page.getDeletedMembersList()))
                .build();
    }

    private static List<MemberStatus> at(List<IpAddress> addresses, List<MemberStatus> members) {
        return members.stream()
                .filter(status -> addresses.contains(
                        HostPort.parse("address", status.getMember().getAddress())
                                .address()))
                .toList();
    }
}
