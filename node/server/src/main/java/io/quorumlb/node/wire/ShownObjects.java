package io.quorumlb.node.wire;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Traffic;
import io.quorumlb.service.PoolPorts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Presents the objects of the configured services as users see them: without the members' stored ports. */
public final class ShownObjects {
    private final Model model;
    private final Map<Integer, Optional<PoolPorts>> byPool = new HashMap<>();

    public ShownObjects(Model model) {
        this.model = model;
    }

    /** Returns the ports of a pool, with the listeners that its service has now. */
    public static PoolPorts ports(Model model, Pool pool) {
        var own = model.services().listenersOfPool(pool.name());
        Map<Boolean, List<io.quorumlb.proto.v1.Listener>> listeners = model.configuredListenersOf(pool).stream()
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
    private Optional<PoolPorts> uniform(int poolId) {
        return byPool.computeIfAbsent(
                poolId,
                id -> model.pools()
                        .find(id)
                        .filter(pool -> pool.service().isPresent())
                        .map(pool -> ports(model, pool))
                        .filter(PoolPorts::isUniform));
    }

    /** Returns the address of a pool's member, also of a deleted one. In a port pool it has that port's target. */
    public MemberKey address(int poolId, MemberKey key) {
        if (model.isPortPool(poolId)) {
            return model.listenersOf(poolId).stream()
                    .map(listener -> ModelCodec.toWire(listener, model).getMemberPort())
                    .findFirst()
                    .filter(target -> target != 0)
                    .map(target -> new MemberKey(key.address(), target))
                    .orElse(key);
        }
        return uniform(poolId)
                .filter(ports -> ports.hasLeftoverKeys() && ports.keys().containsKey(key.port()))
                .map(ports -> new MemberKey(key.address(), ports.shownPort()))
                .orElse(key);
    }

    /** Commands name a deleted member by its stored address, so that one stays. */
    public MemberKey address(Member member) {
        return member.retired() ? member.key() : address(member.poolId(), member.key());
    }

    public io.quorumlb.proto.v1.Member member(Member member) {
        return ModelCodec.toWire(member.withKey(address(member)), model);
    }

    /**
     * Returns a model for a comparison with another one. The services in which the two differ have their shown form, so
     * the differences are those of two exports. Nothing may be decided from the result.
     */
    public static Model changedSince(Model model, Model other) {
        SortedSet<Integer> pools = new TreeSet<>(model.pools().changedSince(other.pools()));
        SortedSet<Integer> members = model.members().changedSince(other.members());
        SortedSet<Integer> listeners = model.listeners().changedSince(other.listeners());
        for (Model either : List.of(model, other)) {
            members.forEach(id -> either.members().find(id).ifPresent(member -> pools.add(member.poolId())));
            listeners.forEach(id -> either.listeners()
                    .find(id)
                    .flatMap(listener -> either.configuredPool(listener.poolId()))
                    .ifPresent(pool -> pools.add(pool.id())));
        }
        return new ShownObjects(model).show(pools);
    }

    /** Returns a model in which these pools have their shown form. Nothing may be decided from it. */
    public Model show(Iterable<Integer> poolIds) {
        IdMap<Pool> pools = model.pools();
        IdMap<Member> members = model.members();
        IdMap<Listener> listeners = model.listeners();
        boolean differs = false;
        for (int id : poolIds) {
            PoolPorts ports = uniform(id).orElse(null);
            if (ports == null) {
                continue;
            }
            Pool pool = pools.find(id).orElseThrow();
            OptionalInt checked = named(ports.showPool().getMonitor().getPort());
            if (!checked.equals(pool.monitor().port())) {
                pools = pools.with(id, pool.withMonitor(pool.monitor().withPort(checked)));
                differs = true;
            }
            for (Member member : ports.hasLeftoverKeys() ? model.presentMembersOf(id) : List.<Member>of()) {
                members = members.with(member.id(), member.withKey(address(member)));
                differs = true;
            }
            for (Listener listener : model.configuredListenersOf(pool)) {
                OptionalInt target = named(
                        ports.show(ModelCodec.toWire(listener, pool.name())).getMemberPort());
                if (listener.traffic() instanceof Traffic.Ports(var protocol, var range, OptionalInt stored)
                        && !stored.equals(target)) {
                    listeners = listeners.with(
                            listener.id(), listener.withTraffic(new Traffic.Ports(protocol, range, target)));
                    differs = true;
                }
            }
        }
        return differs ? model.next(model.segments(), pools, members, listeners, model.loadBalancers()) : model;
    }

    private static OptionalInt named(int port) {
        return IntStream.of(port).filter(given -> given != 0).findFirst();
    }
}
