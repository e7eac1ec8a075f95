package io.quorumlb.node.core.proposal.state;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import io.quorumlb.node.core.proposal.state.RetryPolicy.Interval;
import io.quorumlb.node.core.proposal.state.RetryPolicy.UntilApplied;
import io.quorumlb.node.core.proposal.state.RetryPolicy.UntilResult;
import java.time.Duration;

/** The subjects on which the leader's tasks propose, each with its retry policy. */
public enum ProposalTopic {
    /** The next generation, by pool ID. Unless the plan was stale, a rejection is a bug that no fast retry fixes. */
    GENERATION(new UntilApplied(ofSeconds(5), ofSeconds(5))),

    /** The tracking of slots before a planned change, by pool ID. */
    SLOT_TRACKING(new Interval(ofMillis(200))),

    /** The nodes that a change did not wait for. Each change proposes them once, and none blocks another. */
    UNCONFIRMED_NODES(new Interval(Duration.ZERO)),

    /** The move of changed listeners, by handover revision. */
    LISTENER_MOVE(new Interval(ofSeconds(1))),

    /** The end of the conversion of a single-primary pool, by pool ID. */
    LEASE_CONFIRMATION(new Interval(ofMillis(500))),
    /** The end of former leases, by revision. */
    LEASE_END(new Interval(ofMillis(500))),
    /** The end of UDP learning. */
    LEARNING_END(new Interval(ofSeconds(1))),

    /** The end of handovers. */
    HANDOVER_END(new Interval(ofSeconds(1))),

    /** The replicated clock, for member timers. */
    CLOCK(new Interval(ofMillis(500))),

    /** The replicated clock, for a pool upgrade that has expired, by pool ID. */
    UPGRADE_EXPIRY(new Interval(ofSeconds(1))),

    /** The members from DNS, by pool ID. The state machine rejects a duplicate as stale. */
    DISCOVERED_MEMBERS(new Interval(ofMillis(500))),

    /** A node that leaves or returns to service. */
    SERVICE(new UntilApplied(ofSeconds(5), ofSeconds(2))),

    /** The owners of the gateways. */
    GATEWAYS(new UntilApplied(ofSeconds(2), RetryPolicy.SHORT_DELAY)),

    /** The failed nodes that have no gateway. */
    FAILED_NODES(new Interval(ofMillis(200))),

    /** The owners of VIPs, and the links of the nodes that may own them. */
    VIP_OWNERSHIP(new UntilResult(ofSeconds(2))),

    /** A higher feature level, by level; the connection tag has the key 0. */
    FEATURE_LEVEL(new Interval(ofMillis(500))),

    /** The ports on which the nodes listen. */
    CLUSTER_PORTS(new Interval(ofMillis(500))),

    /** The slot function of a new cluster. */
    SLOT_FUNCTION(new Interval(ofMillis(500))),

    /** The initial membership, or a change to one node. */
    MEMBERSHIP(new Interval(ofMillis(500))),

    /** Status changes of services and nodes, for webhooks. */
    STATUS_EVENTS(new Interval(ofSeconds(1))),

    /** The result of a webhook request, by stream. */
    WEBHOOK_ATTEMPT(new Interval(ofSeconds(1)));

    @SuppressWarnings("ImmutableEnumChecker") // All policies are records of durations.
    private final RetryPolicy retry;

    ProposalTopic(RetryPolicy retry) {
        this.retry = retry;
    }

    RetryPolicy retry() {
        return retry;
    }

    /** Returns the key of a topic that has one proposal in flight. */
    public ProposalKey key() {
        return key(0);
    }

    /** Returns the key of one object, for a topic that has one proposal in flight per object. */
    public ProposalKey key(long id) {
        return new ProposalKey(this, id);
    }
}
