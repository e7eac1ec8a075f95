package io.quorumlb.lbctl.pool;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.quorumlb.lbctl.object.ObjectPages;
import io.quorumlb.lbctl.object.ObjectUpdate;
import io.quorumlb.lbctl.option.HostPort;
import io.quorumlb.lbctl.option.TunnelOptions;
import io.quorumlb.lbctl.output.ForwardingText;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Tunnel;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the setup that the members of a pool need for its forwarding mode. */
@Command(
        description = "Print the commands that a pool's members need. The output is a shell script for Linux members"
                + " and depends on the forwarding mode. The command itself changes nothing.",
        footer = {
            "# Print the commands for the members of a direct pool",
            "lbctl pool member-setup web",
            "# Save a script that also persists the setup across reboots",
            "lbctl pool member-setup web --permanent > setup.sh"
        })
public final class PoolMemberSetup implements SessionCommand {
    @Parameters(paramLabel = "POOL", description = "Pool name.")
    private String name = "";

    @Option(
            names = "--permanent",
            description =
                    "For a direct or tunnel pool: install a sysctl.d file and a systemd unit that repeat the setup at every boot.")
    private boolean permanent;

    @Option(
            names = "--vip",
            paramLabel = "ADDRESS",
            description =
                    "For a direct or tunnel pool: include a VIP whose listener does not exist yet. Members that lack a"
                            + " VIP fail their health check, so prepare them first. Repeatable.")
    private List<String> plannedVips = new ArrayList<>();

    @Option(
            names = "--forwarding",
            paramLabel = ForwardingText.VALUES,
            description = "Print the setup for this mode, to prepare a change. Default: the pool's mode.")
    private Optional<String> forwarding = Optional.empty();

    @Option(
            names = "--cluster",
            description =
                    "For a tunnel pool whose members are the gateway addresses of another cluster: print the lbctl commands for that cluster.")
    private boolean cluster;

    @Mixin
    private final TunnelOptions tunnel = new TunnelOptions();

    @Override
    public ExitCode run(Session session) {
        var request = ListPoolsRequest.newBuilder().setName(name).build();
        Pool pool =
                ObjectUpdate.only(session.query(stub -> stub.listPools(request)).getPoolsList());
        Forwarding mode = forwarding.map(ForwardingText::parse).orElse(pool.getForwarding());
        Pool.Builder planned = pool.toBuilder();
        forwarding.map(ForwardingText::parse).ifPresent(planned::setForwarding);
        tunnel.applyTo(planned);
        if (cluster && (mode != Forwarding.FORWARDING_TUNNEL || permanent || !plannedVips.isEmpty())) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--cluster applies only to forwarding tunnel, and not with --permanent or --vip");
        }
        if (!ForwardingText.returnsDirectly(mode) && (permanent || !plannedVips.isEmpty())) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "%s applies only to forwarding direct or tunnel, not to %s: remove it, or add --forwarding direct to prepare a change"
                            .formatted(permanent ? "--permanent" : "--vip", ForwardingText.name(mode.getNumber())));
        }
        if (mode != Forwarding.FORWARDING_SOURCE_NAT && mode != Forwarding.FORWARDING_TUNNEL) {
            requireLink(segments(session), mode);
        }
        List<String> script = switch (mode) {
            case FORWARDING_DIRECT ->
                permanent
                        ? MemberScripts.directPermanent(name, vips(session))
                        : MemberScripts.direct(name, vips(session));
            case FORWARDING_TUNNEL -> tunnelScript(session, ForwardingText.tunnel(planned.getTunnel()));
            case FORWARDING_SOURCE_NAT -> MemberScripts.sourceNat(name, segments(session));
            case FORWARDING_NAT, FORWARDING_UNSPECIFIED -> MemberScripts.nat(name, segments(session));
            case UNRECOGNIZED ->
                throw new CommandFailure(
                        ExitCode.UNKNOWN,
                        "this lbctl does not know the forwarding mode of pool %s: use an lbctl of the same version as the node"
                                .formatted(name));
        };
        session.print(
                Struct.newBuilder()
                        .putFields("pool", text(name))
                        .putFields("forwarding", text(ForwardingText.name(mode.getNumber())))
                        .putFields("script", text(String.join("\n", script) + "\n"))
                        .build(),
                (_, page) -> script.forEach(page::line));
        return ExitCode.SUCCESS;
    }

    private static void requireLink(List<Segment> segments, Forwarding mode) {
        if (!segments.isEmpty() && segments.stream().allMatch(Segment::getRouted)) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "segment %s is routed, but forwarding %s needs a link to the members: use --forwarding source-nat or tunnel"
                            .formatted(segments.getFirst().getName(), ForwardingText.name(mode.getNumber())));
        }
    }

    private List<String> tunnelScript(Session session, Tunnel settings) {
        var scripts = new TunnelScripts(
                name,
                settings,
                segments(session).stream()
                        .flatMap(segment -> segment.getGatewaysList().stream())
                        .map(gateway -> IpAddress.parse(gateway.getAddress()))
                        .filter(address -> address.family() == IpFamily.IPV4)
                        .toList());
        if (!cluster) {
            return permanent ? scripts.permanent(vips(session)) : scripts.member(vips(session));
        }
        List<Listener> listeners = listeners(session);
        if (listeners.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "pool %s has no listener yet: make it the fallback pool of one first".formatted(name));
        }
        return scripts.cluster(listeners);
    }

    private List<Listener> listeners(Session session) {
        return session.read(ObjectPages.listeners()).getListenersList().stream()
                .filter(listener -> listener.getPool().equals(name)
                        || listener.getFallbackPool().equals(name))
                .toList();
    }

    private static Value text(String text) {
        return Value.newBuilder().setStringValue(text).build();
    }

    /** Includes the VIPs for which the pool is the fallback. Parsing keeps any other text out of the script. */
    private SortedSet<IpAddress> vips(Session session) {
        SortedSet<IpAddress> vips = listeners(session).stream()
                .map(listener -> IpAddress.parse(listener.getVip()))
                .collect(Collectors.toCollection(TreeSet::new));
        plannedVips.forEach(vip -> vips.add(HostPort.address("--vip", vip)));
        if (vips.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "pool %s has no listener yet: name the VIP with --vip ADDRESS, or create the listener first"
                            .formatted(name));
        }
        return vips;
    }

    /** Returns the members' segments, or all segments while the pool has no members. */
    private List<Segment> segments(Session session) {
        Set<String> used = session.read(ObjectPages.members(name)).getMembersList().stream()
                .map(status -> status.getMember().getSegment())
                .collect(Collectors.toSet());
        return session.read(ObjectPages.segments()).getSegmentsList().stream()
                .filter(segment -> used.isEmpty() || used.contains(segment.getName()))
                .toList();
    }
}
