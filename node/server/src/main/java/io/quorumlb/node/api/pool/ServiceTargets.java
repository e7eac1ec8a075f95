package io.quorumlb.node.api.pool;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Traffic;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.PoolPorts;
import io.quorumlb.service.ServiceContinuity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Applies {@link PoolPorts} to the configured services: to the objects that responses show, and to single edits. */
public final class ServiceTargets {
    private final Model model;
    private final Map<String, Optional<PoolPorts>> byPool = new HashMap<>();

    public ServiceTargets(Model model) {
        this.model = model;
    }

    /** Returns the ports of a pool, with the listeners that its service has now. */
    public static PoolPorts of(Model model, Pool pool) {
        var own = model.services().listenersOfPool(pool.name());
        Map<Boolean, List<Listener>> listeners = model.configuredListenersOf(pool).stream()
                .collect(Collectors.partitioningBy(
                        own::contains,
                        Collectors.mapping(listener -> ModelCodec.toWire(listener, pool.name()), Collectors.toList())));
        return PoolPorts.of(
                ModelCodec.toResponse(pool),
                listeners.getOrDefault(true, List.of()),
                listeners.getOrDefault(false, List.of()),
                model.presentMembersOf(pool.id()).stream()
                        .filter(member -> member.discovery().isEmpty())
                        .map(member -> member.key().port()));
    }

    /** In a pool that records no service, each member has the port that its author gave it. */
    private Optional<PoolPorts> recorded(String pool) {
        return byPool.computeIfAbsent(
                pool,
                name -> model.pool(name)
                        .filter(found -> found.service().isPresent())
                        .map(found -> of(model, found)));
    }

    private Optional<PoolPorts> uniform(String pool) {
        return recorded(pool).filter(PoolPorts::isUniform);
    }

    /** Returns a member's address as users see it. */
    public MemberKey address(Member member) {
        return model.pools()
                .find(member.poolId())
                .flatMap(pool -> uniform(pool.name()))
                .filter(PoolPorts::hasLeftoverKeys)
                .map(ports -> new MemberKey(member.key().address(), ports.shownPort()))
                .orElse(member.key());
    }

    /** Returns a member as users see it. */
    public io.quorumlb.proto.v1.Member show(Member member) {
        return show(ModelCodec.toWire(member, model));
    }

    /** Returns a stored member as users see it. */
    public io.quorumlb.proto.v1.Member show(io.quorumlb.proto.v1.Member member) {
        return uniform(member.getPool()).map(ports -> ports.show(member)).orElse(member);
    }

    /** Returns stored objects as users see them. */
    public Site show(Site stored) {
        Site.Builder site = stored.toBuilder().clearPools().clearMembers().clearListeners();
        stored.getPoolsList()
                .forEach(pool -> site.addPools(uniform(pool.getName())
                        .map(ports -> PoolPorts.withCheckedPort(
                                pool, ports.showPool().getMonitor().getPort()))
                        .orElse(pool)));
        stored.getMembersList().forEach(member -> site.addMembers(show(member)));
        stored.getListenersList()
                .forEach(listener -> site.addListeners(uniform(listener.getPool())
                        .map(ports -> ports.show(listener))
                        .orElse(listener)));
        return site.build();
    }

    /** Returns the creation of a listener, with its target unless that is the members' stored port. */
    public Command.CreateListener store(Command.CreateListener create) {
        if (!(create.listener().traffic() instanceof Traffic.Ports(var protocol, PortRange range, OptionalInt given))
                || given.isPresent()
                || range.first() != range.last()) {
            return create;
        }
        return recorded(create.pool())
                .filter(PoolPorts::definesTargets)
                .map(ports -> {
                    int target = requireDefaultTarget(ports, range.first(), "listener.member_port");
                    OptionalInt named =
                            target == ports.key() && ports.keys().size() == 1 ? given : OptionalInt.of(target);
                    return new Command.CreateListener(
                            create.pool(), create.listener().withTraffic(new Traffic.Ports(protocol, range, named)));
                })
                .orElse(create);
    }

    /** Returns the target of a separate listener that names none, or rejects the request if that is ambiguous. */
    public static int requireDefaultTarget(PoolPorts ports, int port, String field) {
        return ports.defaultTarget(port)
                .orElseThrow(() -> ApiErrors.invalidInState(
                        field,
                        "%1$s is missing: service '%2$s' has only port %3$d, so port %4$d may be meant for the members' port %4$d or %3$d; name one with --member-port or memberPort"
                                .formatted(field, ports.pool().getName(), ports.shownPort(), port)));
    }

    /** Returns the creation of a member, with the stored port of the others if it has the port that they show. */
    public Command.CreateMember store(Command.CreateMember create) {
        MemberKey key = create.member().key();
        PoolPorts ports = uniform(create.pool()).orElse(null);
        if (ports == null || (ports.usesKeys() && key.port() != ports.shownPort())) {
            return create;
        }
        if (key.port() != ports.checked() && !ports.isTarget(key.port())) {
            throw ApiErrors.invalidInState(
                    "member.address",
                    "member.address: port %d would have no effect, because service '%s' names its targets; give port %d, or list all members with their ports in a manifest"
                            .formatted(key.port(), create.pool(), ports.shownPort()));
        }
        return new Command.CreateMember(
                create.pool(), create.segment(), create.member().withKey(new MemberKey(key.address(), ports.key())));
    }

    /** Returns a pool's new monitor with its port as stored. An unset port that stays unset is the one that users see. */
    public io.quorumlb.proto.v1.HealthMonitor store(String pool, io.quorumlb.proto.v1.HealthMonitor monitor) {
        return uniform(pool)
                .map(stored -> {
                    var next = stored.pool().toBuilder().setMonitor(monitor);
                    if (monitor.getPort() == stored.pool().getMonitor().getPort()
                            && (monitor.getPort() == 0 || !PoolPorts.hasPort(monitor))) {
                        next.getMonitorBuilder()
                                .setPort(
                                        PoolPorts.hasPort(monitor)
                                                ? stored.showPool().getMonitor().getPort()
                                                : 0);
                    }
                    var declared = PoolPorts.of(
                            next.build(),
                            stored.own().stream().map(stored::show).toList(),
                            List.of(),
                            Stream.of(stored.shownPort()));
                    var members = model.presentMembersOf(stored.pool().getId()).stream()
                            .map(member -> ModelCodec.toWire(member, model))
                            .toList();
                    return ServiceContinuity.ofSameMembers(declared, stored, members)
                            .storePool()
                            .getMonitor();
                })
                .orElse(monitor);
    }
}
