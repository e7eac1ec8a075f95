package io.quorumlb.ovs.testbed;

import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.PoolStatus;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.testbed.DualStackFixture.Role;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * {@link DualStackFixture} with an empty-pool policy on the TCP port 80 listeners of the first VIPs. The reject policy
 * applies to all listeners of the A pools.
 */
public final class EmptyPoolFixture {
    private EmptyPoolFixture() {}

    /** Returns the id of the listener. */
    public static int listener(IpFamily family) {
        return DualStackFixture.pool(family, Role.PORTS) * 10;
    }

    /** Returns the policy to fall back to the pool whose other listeners take all ports. */
    public static EmptyPolicy fallback(IpFamily family) {
        return new EmptyPolicy.FallbackPool(Integer.toString(DualStackFixture.pool(family, Role.ALL_PORTS)));
    }

    /** Here pools are named by their ids. */
    private static Optional<Integer> fallback(EmptyPolicy policy) {
        return policy instanceof EmptyPolicy.FallbackPool(String pool)
                ? Optional.of(Integer.valueOf(pool))
                : Optional.empty();
    }

    /** Returns the intent while the pools have their members. */
    public static SwitchIntent serving(Function<IpFamily, EmptyPolicy> policy) {
        return with(policy, PoolStatus.SERVING);
    }

    /** Returns the intent when they have none. */
    public static SwitchIntent empty(Function<IpFamily, EmptyPolicy> policy) {
        return with(policy, PoolStatus.EMPTY);
    }

    private static SwitchIntent with(Function<IpFamily, EmptyPolicy> policy, PoolStatus status) {
        SwitchIntent whole = DualStackFixture.intent();
        List<ServedListener> listeners = whole.listeners().stream()
                .map(listener -> follows(listener, policy)
                        ? new ServedListener(
                                listener.id(),
                                listener.poolId(),
                                listener.vip(),
                                listener.traffic(),
                                listener.hash(),
                                policy.apply(listener.vip().family()),
                                fallback(policy.apply(listener.vip().family())),
                                false)
                        : listener)
                .toList();
        List<ServedPool> pools = whole.pools().stream()
                .map(pool -> ofPorts(pool) ? pool(pool, policy, status) : pool)
                .toList();
        return TestIntents.intent(
                whole.uplink(), whole.nextHops(), whole.segments(), listeners, pools, whole.routers());
    }

    private static boolean follows(ServedListener listener, Function<IpFamily, EmptyPolicy> policy) {
        IpFamily family = listener.vip().family();
        boolean ofPool = listener.poolId() == DualStackFixture.pool(family, Role.PORTS);
        return listener.id() == listener(family) || (ofPool && policy.apply(family) instanceof EmptyPolicy.Reject);
    }

    private static boolean ofPorts(ServedPool pool) {
        return pool.id() == DualStackFixture.pool(IpFamily.IPV4, Role.PORTS)
                || pool.id() == DualStackFixture.pool(IpFamily.IPV6, Role.PORTS);
    }

    private static ServedPool pool(ServedPool pool, Function<IpFamily, EmptyPolicy> policy, PoolStatus status) {
        PoolDefinition full = pool.table().definition();
        SlotTable table = status == PoolStatus.SERVING
                ? pool.table()
                : SlotTable.build(new PoolDefinition(
                        full.version(),
                        full.poolId(),
                        full.slots(),
                        full.members().stream()
                                .map(member -> member.withEffective(0))
                                .toList()));
        boolean opens = policy.apply(pool.members().getFirst().address().family()) instanceof EmptyPolicy.FailOpen;
        return new ServedPool(
                pool.id(),
                pool.generation(),
                table.digest(),
                table,
                pool.members(),
                opens ? Optional.of(pool.table()) : Optional.empty(),
                status);
    }
}
