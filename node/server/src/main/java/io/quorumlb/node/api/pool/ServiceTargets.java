package io.quorumlb.node.api.pool;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Traffic;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.wire.ShownObjects;
import io.quorumlb.service.CheckedPort;
import io.quorumlb.service.PoolPorts;
import io.quorumlb.service.ServiceContinuity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Applies {@link PoolPorts} to single edits of the configured services. */
public final class ServiceTargets {
    private final Model model;
    private final Map<String, Optional<PoolPorts>> byPool = new HashMap<>();

    public ServiceTargets(Model model) {
        this.model = model;
    }

    /** In a pool that records no service, each member has the port that its author gave it. */
    private Optional<PoolPorts> recorded(String pool) {
        return byPool.computeIfAbsent(
                pool,
                name -> model.pool(name)
                        .filter(found -> found.service().isPresent())
                        .map(found -> ShownObjects.ports(model, found)));
    }

    private Optional<PoolPorts> uniform(String pool) {
        return recorded(pool).filter(PoolPorts::isUniform);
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

    /** Rejects a new type of check that does not fit the service's lowest port, unless it names a port. */
    public static void requireCheckedPort(PoolPorts declared, PoolPorts stored, String field) {
        if (declared.pool().getMonitor().getType() != stored.pool().getMonitor().getType()) {
            CheckedPort.ambiguity(declared).ifPresent(message -> {
                throw ApiErrors.invalidInState(
                        field, "%s: %s with --probe-port or monitor.port".formatted(field, message));
            });
        }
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
                    requireCheckedPort(declared, stored, "monitor.port");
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
