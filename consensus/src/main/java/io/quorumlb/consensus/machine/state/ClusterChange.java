package io.quorumlb.consensus.machine.state;

import io.quorumlb.consensus.machine.command.Command.Service;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.FailoverTime;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Maintenance;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PrefixList;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.revision.MemberTimers;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.PrefixSet;
import java.util.Optional;

/** One difference between two committed states, as delivered to watchers. */
public sealed interface ClusterChange {
    /** The type of change to an object. */
    enum Kind {
        CREATED,
        CHANGED,
        DELETED
    }

    /** A segment was created, changed or deleted. */
    record SegmentChanged(Kind kind, Segment segment) implements ClusterChange {}

    /** A pool was created, changed or deleted. */
    record PoolChanged(Kind kind, Pool pool) implements ClusterChange {}

    /**
     * A member was created, changed or deleted. A member that retires is reported as deleted.
     *
     * @param pool the name of the member's pool
     * @param segment the name of the member's segment
     */
    record MemberChanged(Kind kind, Member member, String pool, String segment) implements ClusterChange {}

    /**
     * A listener was created, changed or deleted.
     *
     * @param pool the name of the listener's pool
     */
    record ListenerChanged(Kind kind, Listener listener, String pool) implements ClusterChange {}

    /** A load balancer was created, changed or deleted. */
    record LoadBalancerChanged(Kind kind, LoadBalancer loadBalancer) implements ClusterChange {}

    /** A prefix list was created, changed or deleted. The prefixes are left out, because nodes retain many changes. */
    record PrefixListChanged(Kind kind, PrefixList list) implements ClusterChange {
        public PrefixListChanged {
            list = list.withPrefixes(PrefixSet.EMPTY);
        }
    }

    /**
     * A pool has a new generation.
     *
     * @param pool the pool name
     */
    record GenerationChanged(PoolGeneration generation, String pool) implements ClusterChange {}

    /**
     * A pool became empty or recovered.
     *
     * @param pool the pool name
     * @param empty true if it became empty
     */
    record EmptinessChanged(String pool, boolean empty) implements ClusterChange {}

    /**
     * A node left or re-entered service.
     *
     * @param service the new service state
     * @param reason a readable reason for being out of service; empty if the node is in service
     */
    record ServiceChanged(NodeId node, Service service, String reason) implements ClusterChange {}

    /** A node was added, changed or removed. */
    record NodeChanged(Kind kind, ClusterNode node) implements ClusterChange {}

    /**
     * An operator started or ended a node's maintenance, or changed its reason.
     *
     * @param maintenance the current maintenance; empty if it ended
     */
    record MaintenanceChanged(NodeId node, Optional<Maintenance> maintenance) implements ClusterChange {}

    /** A gateway has a new owner. */
    record GatewayChanged(GatewayId gateway, NodeId owner) implements ClusterChange {}

    /**
     * The ownership of a VIP changed.
     *
     * @param owner the new ownership; empty if the address is no longer an owned VIP
     */
    record VipChanged(IpAddress vip, Optional<VipOwner> owner) implements ClusterChange {}

    /** The hash function that maps TCP connections to slots changed. */
    record SlotFunctionChanged(SlotFunction function) implements ClusterChange {}

    /** An operator turned provisional takeovers on or off. */
    record ProvisionalTakeoverChanged(boolean enabled) implements ClusterChange {}

    /** An operator set the failover time. */
    record FailoverTimeChanged(FailoverTime time) implements ClusterChange {}

    /** The cluster's feature level was raised. */
    record FeatureLevelChanged(int level) implements ClusterChange {}

    /**
     * A member's timers changed.
     *
     * @param pool the pool name
     * @param member the member name
     * @param timers the new timers
     */
    record TimersChanged(String pool, String member, MemberTimers timers) implements ClusterChange {}
}
