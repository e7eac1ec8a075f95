package io.quorumlb.ovs.sourcenat.affinity;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;

import io.quorumlb.net.Forwarding;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.affinity.ClientLease;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatFlows;
import io.quorumlb.ovs.sourcenat.affinity.PoolClients.Evidence;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.peer.ClientCopy;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * Client affinity for source NAT pools. It finds each client's member in the reports of its connections, which costs far
 * less than a flow that the switch learns.
 */
public final class ClientRecorder {
    private final NatContext context;
    private final ClientSender sender;
    private final SortedMap<Integer, PoolClients> pools = new TreeMap<>();
    private long session;

    public ClientRecorder(NatContext context) {
        this.context = context;
        sender = new ClientSender(
                context,
                copy -> pool(copy.pool())
                        .filter(pool -> pool.keepsClients(copy.member()))
                        .isPresent());
        session = context.bridge().session();
        onChange();
    }

    /** Applies new rules, which the context has already. */
    public void onChange() {
        SwitchIntent intent = context.scope().rules().intent();
        Map<Integer, List<ServedListener>> listeners = new HashMap<>();
        List<ServedPool> served = intent.pools().stream()
                .filter(pool -> pool.forwarding() == Forwarding.SOURCE_NAT
                        && pool.affinity().isPresent())
                .toList();
        served.forEach(pool -> listeners.put(pool.id(), new ArrayList<>()));
        pools.keySet().retainAll(listeners.keySet());
        for (ServedListener listener : served.isEmpty() ? List.<ServedListener>of() : intent.listeners()) {
            for (int id : listener.pools()) {
                listeners.getOrDefault(id, new ArrayList<>()).add(listener);
            }
        }
        for (ServedPool pool : served) {
            Optional<ClientLease> lease = lease(intent, pool, listeners.getOrDefault(pool.id(), List.of()));
            pools.computeIfAbsent(pool.id(), _ -> new PoolClients(context, pool, lease, sender))
                    .update(pool, lease);
        }
    }

    /** A lease needs a switch that has the other nodes' entries and reports every connection. */
    private static Optional<ClientLease> lease(SwitchIntent intent, ServedPool pool, List<ServedListener> listeners) {
        return intent.replication().map(Replication::filling).orElse(true)
                        || !listeners.stream().allMatch(SourceNatFlows::reportsEveryConnection)
                ? Optional.empty()
                : ClientLease.of(intent, pool, listeners);
    }

    Collection<PoolClients> pools() {
        return pools.values();
    }

    /** Returns a connection's pool, if it has client affinity. */
    Optional<PoolClients> poolOf(ClientSide connection) {
        return pools.isEmpty() ? Optional.empty() : pool(context.scope().poolOf(connection.member()));
    }

    private Optional<PoolClients> pool(int id) {
        return Optional.ofNullable(pools.get(id));
    }

    /** Handles a report of the flows. */
    public void onReport(ClientSide connection) {
        report(connection, connection.state().isCopied() ? Evidence.PACKET : Evidence.CONNECTION);
    }

    /** Handles a connection whose report may have been lost. */
    public void onListed(ClientSide connection) {
        report(connection, Evidence.LISTING);
    }

    private void report(ClientSide connection, Evidence evidence) {
        if (connection.is(CARRIED) && !pools.isEmpty()) {
            poolOf(connection)
                    .ifPresent(pool -> pool.report(connection.request().source(), connection.member(), evidence));
        }
    }

    /** Stores a peer's entries. */
    public void receive(List<ClientCopy> copies) throws DatapathException {
        for (ClientCopy copy : copies) {
            pool(copy.pool()).ifPresent(pool -> pool.report(copy.client(), copy.member(), Evidence.COPY));
        }
        if (!copies.isEmpty()) {
            step();
        }
    }

    /** Lists a few shards of the pools that need it. Returns true if it has. */
    public boolean list() throws DatapathException {
        for (PoolClients pool : pools.values()) {
            if (pool.list()) {
                return true;
            }
        }
        return false;
    }

    /** Records, writes and sends what is due. */
    public void step() throws DatapathException {
        if (session != context.bridge().session()) {
            // The switch may have lost the lookup flows.
            session = context.bridge().session();
            pools.values().forEach(PoolClients::unsettle);
        }
        for (PoolClients pool : pools.values()) {
            pool.step();
        }
        sender.step();
    }

    /** Ends the leases of the selected pools. */
    public void suspend(IntPredicate selected) throws DatapathException {
        for (var pool : pools.entrySet()) {
            if (selected.test(pool.getKey())) {
                pool.getValue().suspend();
            }
        }
    }

    /** Writes the reported clients of the suspended pools, and sends them to the peers. */
    public void flush() throws DatapathException {
        step();
        sender.send();
    }
}
