package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.machine.edit.ConfigValidator.ValidationError;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.IdFilter;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.ObjectName;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Service;
import io.quorumlb.consensus.model.ServiceParts;
import io.quorumlb.consensus.model.ServicePorts;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.feature.Feature;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.ServiceNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Maintains the port pools of the services that a transaction has changed, as {@link PortLayout} decides. It runs after
 * the last edit, and before {@link LinkedPools} copies the members. Edits therefore name only a service's source pool.
 */
final class PortPools {
    private static final IdFilter<Pool> SERVICES =
            new IdFilter<>(pool -> pool.service().isPresent() || pool.portPool());

    private final ConfigTransaction transaction;
    private final ClusterState before;
    private final Model edited;
    private final Pool source;
    private final Room room;

    /** The service's port pools, and the listeners of the service that each of its pools serves, by pool ID. */
    private final List<Pool> portPools;

    private final SortedMap<Integer, List<Listener>> served = new TreeMap<>();

    /** By pool ID, the listener that stays in another pool until this one's members have passed their checks. */
    private final SortedMap<Integer, Listener> awaited = new TreeMap<>();

    /** The capacity that the configured pools leave. Port pools take only this, so they never cause a rejection. */
    private static final class Room {
        private final boolean enforced;
        private long slots;
        private long members;

        Room(ClusterState before, Model edited) {
            enforced = before.supports(Feature.INTERNAL_PORT_POOLS);
            slots = PoolEdits.SLOTS_MAX - PoolEdits.slots(edited);
            members = SizeLimits.REPORTED_MEMBERS_MAX - edited.members().size();
        }

        /** Returns false if the additions do not fit. */
        boolean take(long moreSlots, int moreMembers) {
            if (enforced && ((moreSlots > 0 && moreSlots > slots) || (moreMembers > 0 && moreMembers > members))) {
                return false;
            }
            slots -= moreSlots;
            members -= moreMembers;
            return true;
        }
    }

    private PortPools(ConfigTransaction transaction, Model edited, Pool source, Room room) {
        this.room = room;
        this.transaction = transaction;
        this.before = transaction.before();
        this.edited = edited;
        this.source = source;
        portPools = new ArrayList<>(edited.portPoolsOf(source.name()));
    }

    /** Rejects an edit that would change a port pool or give it a listener. */
    static Optional<Rejected> checkEdit(ConfigTransaction transaction, Command.Edit edit) {
        Optional<String> pool = switch (edit) {
            case Command.UpdatePool update -> Optional.of(update.pool());
            case Command.DeletePool(String name) -> Optional.of(name);
            case Command.CreateListener create -> Optional.of(create.pool());
            case Command.SetListener set -> Optional.of(set.pool());
            case Command.SetLabels set when set.kind() == ObjectKind.POOL -> Optional.of(set.name());
            default -> Optional.empty();
        };
        return pool.flatMap(transaction::pool)
                .filter(Pool::portPool)
                .map(port -> new Rejected(
                        Outcome.Cause.IN_USE,
                        "pool.name",
                        "pool '%s' serves a port of service '%s' and has its settings: use pool '%s' instead"
                                .formatted(port.name(), port.configuredName(), port.configuredName())));
    }

    /**
     * Moves a plain TCP check off the port of a deleted listener. Any other check stays, and names its port. A manifest or
     * an undo names the check itself.
     */
    static void moveCheck(ConfigTransaction transaction, String deleted) {
        Model model = transaction.before().model();
        Optional<Service> found = model.listener(deleted)
                .map(model.services()::nameOf)
                .flatMap(model.services()::find)
                .filter(service ->
                        service.ownsPool() && service.pool().service().isPresent());
        if (!transaction.before().supports(Feature.INTERNAL_PORT_POOLS) || found.isEmpty()) {
            return;
        }
        Pool pool = found.get().pool();
        ServicePorts ports = found.get().ports(model);
        List<Listener> remaining = model.configuredListenersOf(pool).stream()
                .filter(listener -> !listener.name().equals(deleted))
                .toList();
        SortedSet<Integer> targets = ports.tcpTargets(remaining);
        if (!ports.isTarget(ports.checked(), found.get().listeners()) || ports.isTarget(ports.checked(), remaining)) {
            return;
        }
        if (pool.monitor().check() instanceof MonitorCheck.Tcp
                && pool.service().filter(ServiceParts::checkPorts).isPresent()
                && !targets.isEmpty()) {
            int port = targets.contains(ports.common()) ? ports.common() : targets.first();
            PoolEdits.store(
                    transaction,
                    pool,
                    pool.withMonitor(pool.monitor()
                            .withPort(port == ports.common() ? OptionalInt.empty() : OptionalInt.of(port))));
        } else if (transaction.before().supports(Feature.DECLARED_PORTS)
                && ports.hasCheckedPort()
                && ports.checked() != ServicePorts.OWN_PORT
                && !remaining.isEmpty()) {
            // The check reaches the same port as before, so it needs no trial.
            transaction.put(pool.withMonitor(pool.monitor().withPort(OptionalInt.of(ports.checked()))));
        }
    }

    /**
     * Moves the listeners that have waited for a port pool's first checks, after that pool or its source has got a
     * generation. No user has changed them, so the objects keep their revisions.
     *
     * @param revision the revision before the generation, which may have created the next one already
     */
    static ClusterState moveWaiting(ClusterState state, int poolId, long revision) {
        Model model = state.model();
        Pool source = model.configuredPool(poolId).orElseThrow();
        if (!state.supports(Feature.DECLARED_PORTS)
                || model.portPoolsOf(source.name()).stream()
                        .allMatch(pool -> !model.listenersOf(pool.id()).isEmpty())) {
            return state;
        }
        var transaction = new ConfigTransaction(state.with().revision(revision).build(), Edits.RUN_TO_COMPLETION);
        transaction.setSubject(ObjectRef.pool(source.name()));
        new PortPools(transaction, model, source, new Room(state, model)).update();
        ClusterState moved =
                Edits.commit(transaction, poolId, ValidationError::rejection).state();
        Model next = moved.model();
        if (next.listeners().changedSince(model.listeners()).isEmpty()) {
            return state;
        }
        IdMap<Listener> listeners = next.listeners();
        for (Listener old : model.configuredListenersOf(source)) {
            listeners = listeners.with(
                    old.id(), listeners.find(old.id()).orElseThrow().withMeta(old.meta()));
        }
        IdMap<Pool> pools = next.pools()
                .with(source.id(), next.pools().find(source.id()).orElseThrow().withMeta(source.meta()));
        return moved.with()
                .model(next.next(next.segments(), pools, next.members(), listeners, next.loadBalancers()))
                .removals(state.removals())
                .build();
    }

    /** Brings the records, port pools and listeners of the changed services up to date. */
    static void synchronize(ConfigTransaction transaction) {
        if (!transaction.before().supports(Feature.SERVICE_RECORDS)) {
            return;
        }
        Model edited = transaction.model();
        Model before = transaction.before().model();
        if (SERVICES.values(edited.pools()).isEmpty()
                && SERVICES.values(before.pools()).isEmpty()) {
            return;
        }
        SortedSet<String> changed = changedSources(before, edited);
        if (changed.isEmpty()) {
            return;
        }
        var room = new Room(transaction.before(), edited);
        for (String name : changed) {
            transaction.checkpoint();
            transaction.setSubject(ObjectRef.pool(name));
            edited.pool(name)
                    .ifPresentOrElse(
                            source -> new PortPools(transaction, edited, source, room).update(),
                            () -> edited.portPoolsOf(name).forEach(transaction::remove));
        }
    }

    private static SortedSet<String> changedSources(Model before, Model edited) {
        SortedSet<String> names = new TreeSet<>();
        boolean lostList = edited.prefixLists().changedSince(before.prefixLists()).stream()
                .anyMatch(id -> !edited.prefixLists().containsKey(id));
        for (Model model : List.of(before, edited)) {
            Stream.of(
                            edited.pools().changedSince(before.pools()).stream(),
                            edited.members().changedSince(before.members()).stream()
                                    .flatMap(id -> model.members().find(id).map(Member::poolId).stream()),
                            edited.listeners().changedSince(before.listeners()).stream()
                                    .flatMap(id -> model.listeners().find(id).map(Listener::poolId).stream()),
                            lostList ? model.pools().keySet().stream() : Stream.<Integer>empty())
                    .flatMap(ids -> ids)
                    .flatMap(id -> model.pools().find(id).stream())
                    .filter(pool -> pool.service().isPresent() || pool.portPool())
                    .forEach(pool -> names.add(pool.configuredName()));
        }
        return names;
    }

    private void update() {
        Optional<ServiceParts> parts = source.service().map(this::withoutDeleted);
        SortedSet<String> names = parts.map(ServiceParts::listeners).orElseGet(TreeSet::new);
        List<Listener> all = edited.configuredListenersOf(source).stream()
                .sorted(Comparator.comparing((Listener listener) -> !PortLayout.isTcp(listener))
                        .thenComparingInt(listener -> listener.traffic().ports().first()))
                .toList();
        List<Listener> own =
                all.stream().filter(listener -> names.contains(listener.name())).toList();
        var layout = new PortLayout(
                source.withService(parts),
                edited.presentMembersOf(source.id()),
                own,
                before.supports(Feature.INTERNAL_PORT_POOLS)
                        && !before.supports(Feature.DECLARED_PORTS)
                        && edited.withPortPools(source).stream()
                                .anyMatch(pool -> !pool.furtherPorts().isEmpty()),
                before.supports(Feature.DECLARED_PORTS));

        all.stream()
                .filter(listener -> !names.contains(listener.name()))
                .forEach(listener -> move(listener, source.id()));
        // The listeners that stay come first, so that new ones can join their pools.
        List<Listener> added = new ArrayList<>();
        List<Listener> crowded = new ArrayList<>();
        for (Listener listener : own) {
            OptionalInt kept = layout.isShared() ? OptionalInt.of(source.id()) : presentPool(listener);
            if (kept.isEmpty()) {
                added.add(listener);
            } else if (layout.leaves(listener, served.getOrDefault(kept.getAsInt(), List.of()))) {
                crowded.add(listener);
            } else {
                place(listener, kept.getAsInt());
            }
        }
        crowded.forEach(listener -> separate(listener, layout));
        // A listener that has clients cannot wait for the first checks of a new pool.
        added.forEach(listener -> place(
                listener,
                existingPool(listener, layout)
                        .or(() -> previous(listener).isPresent() ? Optional.empty() : newPool(listener, layout))
                        .orElse(source.id())));

        transaction.put(layout.source(servedBy(source), own));
        for (Pool pool : portPools) {
            Listener waiting = awaited.get(pool.id());
            if (servedBy(pool).isEmpty() && waiting == null && (source.singlePrimary() || !hasConnections(pool))) {
                transaction.remove(pool);
            } else {
                // A pool that only keeps connections must not go on probing a port that the service has left.
                List<Listener> checked = servedBy(pool).isEmpty() && before.supports(Feature.INTERNAL_PORT_POOLS)
                        ? Stream.concat(Stream.ofNullable(waiting), own.stream())
                                .limit(1)
                                .toList()
                        : servedBy(pool);
                PoolEdits.store(transaction, pool, layout.portPool(pool, checked, own));
                followUpgrade(pool);
            }
        }
    }

    private ServiceParts withoutDeleted(ServiceParts parts) {
        SortedSet<String> listeners = new TreeSet<>(parts.listeners());
        listeners.removeIf(name -> edited.listener(name).isEmpty());
        SortedSet<String> lists = new TreeSet<>(parts.prefixLists());
        lists.removeIf(name -> edited.prefixList(name).isEmpty());
        return new ServiceParts(listeners, lists, parts.checkPorts());
    }

    /** Returns the listener as it was before the transaction, unless it had other ports. */
    private Optional<Listener> previous(Listener listener) {
        return before.model()
                .listeners()
                .find(listener.id())
                .filter(old -> old.traffic().ports().equals(listener.traffic().ports()));
    }

    private OptionalInt presentPool(Listener listener) {
        return previous(listener).stream()
                .mapToInt(Listener::poolId)
                .filter(id -> id == source.id() || portPools.stream().anyMatch(pool -> pool.id() == id))
                .findFirst();
    }

    /** Gives a listener the pool of its target, once that serves with as many members as its present pool. */
    private void separate(Listener listener, PortLayout layout) {
        int present = presentPool(listener).orElseThrow();
        int own = existingPool(listener, layout)
                .or(() -> newPool(listener, layout))
                .orElse(present);
        if (serving(own) >= Math.max(1, serving(present))) {
            place(listener, own);
        } else {
            awaited.putIfAbsent(own, listener);
            place(listener, present);
        }
    }

    private int serving(int pool) {
        return before.generation(pool).map(last -> last.eligible().size()).orElse(0);
    }

    /** Two {@code nat} pools cannot reach the same port of a server, and one check of a port is enough. */
    private Optional<Integer> existingPool(Listener listener, PortLayout layout) {
        OptionalInt target = layout.target(listener);
        for (var pool : served.entrySet()) {
            if (target.isPresent()
                    && pool.getValue().stream().map(layout::target).anyMatch(target::equals)) {
                return Optional.of(pool.getKey());
            }
        }
        for (Pool pool : portPools) {
            if (target.equals(OptionalInt.of(pool.follow().orElseThrow().port()))) {
                return Optional.of(pool.id());
            }
        }
        return Optional.empty();
    }

    /** Creates a port pool for the listener; returns empty if it needs none, or there is no room. */
    private Optional<Integer> newPool(Listener listener, PortLayout layout) {
        String name = source.name()
                + ServiceNames.PORT_SEPARATOR
                + listener.traffic().ports().first();
        if (!layout.deservesPool(listener, servedBy(source), portPools.size())
                || name.length() > ObjectName.LENGTH_MAX
                || transaction.pool(name).isPresent()
                || transaction.nextId(ObjectKind.POOL).isEmpty()
                || !room.take(
                        (listener.whenEmpty() instanceof EmptyPolicy.FailOpen ? 2L : 1L) * source.desiredSlots(),
                        edited.presentMembersOf(source.id()).size())) {
            return Optional.empty();
        }
        Pool pool = Pool.withDefaults(0, name, source.desiredAlgorithm(), source.desiredSlots(), source.monitor())
                .withFollow(Optional.of(
                        new FollowedPool(source.name(), layout.target(listener).orElseThrow())))
                .withPortPool(true);
        portPools.add(pool.withId(transaction.add(pool)));
        return Optional.of(portPools.getLast().id());
    }

    private void place(Listener listener, int pool) {
        served.computeIfAbsent(pool, _ -> new ArrayList<>()).add(listener);
        move(listener, pool);
    }

    private void move(Listener listener, int pool) {
        if (listener.poolId() != pool) {
            transaction.put(listener.withPoolId(pool));
        }
    }

    private List<Listener> servedBy(Pool pool) {
        return served.getOrDefault(pool.id(), List.of());
    }

    /** A listener that has moved to another pool keeps its connections. A later change deletes the pool. */
    private boolean hasConnections(Pool pool) {
        return before.listenersReaching(pool.id()).stream()
                .flatMap(old -> edited.listeners().find(old.id()).stream())
                .anyMatch(listener -> previous(listener).isPresent());
    }

    private void followUpgrade(Pool pool) {
        before.model()
                .pools()
                .find(source.id())
                .filter(old -> old.desiredAlgorithm() != source.desiredAlgorithm()
                        || old.desiredSlots() != source.desiredSlots())
                .ifPresent(_ -> PoolEdits.prepareUpgrade(
                        transaction,
                        new Command.PreparePoolUpgrade(
                                pool.name(),
                                source.desiredAlgorithm(),
                                room.take(source.desiredSlots() - pool.desiredSlots(), 0)
                                        ? source.desiredSlots()
                                        : pool.desiredSlots())));
    }
}
