package io.quorumlb.lbctl.deploy;

import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.session.ClusterReader;
import io.quorumlb.lbctl.session.PagedList;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.proto.v1.Pool;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the members of a run. The members of a linked pool are drained through their source pool. */
final class RunTargets {
    private final ClusterReader cluster;
    private final Map<String, Pool> pools;

    RunTargets(ClusterReader cluster) {
        this.cluster = cluster;
        this.pools = cluster.readAll(PagedList.pools()).getPoolsList().stream()
                .collect(Collectors.toMap(Pool::getName, Function.identity()));
    }

    List<MemberStatus> list(ListMembersRequest request) {
        return cluster.readAll(PagedList.members(request)).getMembersList();
    }

    /** Returns the current status of those members that still exist, each from its source pool. */
    List<MemberStatus> current(Collection<MemberPath> members) {
        Set<MemberPath> requested = members.stream().map(this::source).collect(Collectors.toCollection(HashSet::new));
        return requested.stream()
                .map(MemberPath::pool)
                .distinct()
                .sorted()
                .flatMap(pool ->
                        list(ListMembersRequest.newBuilder().setPool(pool).build()).stream())
                .filter(status -> requested.contains(Turn.path(status.getMember())))
                .toList();
    }

    /** Returns the other enabled members that have the address and port of one of these, apart from linked pools. */
    List<String> othersOnSameServers(List<MemberStatus> members) {
        Set<String> servers =
                members.stream().map(status -> status.getMember().getAddress()).collect(Collectors.toSet());
        Set<MemberPath> selected =
                members.stream().map(status -> Turn.path(status.getMember())).collect(Collectors.toSet());
        return list(ListMembersRequest.getDefaultInstance()).stream()
                .map(MemberStatus::getMember)
                .filter(member -> member.getAdmin() == AdminState.ADMIN_STATE_ENABLED
                        && servers.contains(member.getAddress())
                        && !selected.contains(source(Turn.path(member))))
                .map(member -> Turn.path(member).toString())
                .toList();
    }

    private MemberPath source(MemberPath member) {
        String followed = pool(member).getFollow();
        return followed.isEmpty() ? member : new MemberPath(followed, member.member());
    }

    /** Returns the members together with their copies in linked pools. */
    List<MemberPath> withCopies(List<MemberPath> members) {
        return members.stream()
                .flatMap(member -> Stream.concat(
                        Stream.of(member),
                        pools.values().stream()
                                .filter(pool -> pool.getFollow().equals(member.pool()))
                                .map(Pool::getName)
                                .sorted()
                                .map(pool -> new MemberPath(pool, member.member()))))
                .toList();
    }

    /** Returns a member's pool, or the defaults if it is newer than this object. */
    Pool pool(MemberPath member) {
        return pools.getOrDefault(member.pool(), Pool.getDefaultInstance());
    }
}
