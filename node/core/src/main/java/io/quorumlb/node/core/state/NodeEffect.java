package io.quorumlb.node.core.state;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.DnsSource;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.webhook.DeliveryResult;
import io.quorumlb.consensus.webhook.Webhook;
import io.quorumlb.consensus.webhook.WebhookMessage;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.LocalDelivery;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.packet.EchoBurst;
import io.quorumlb.ovs.packet.NeighbourEntry;
import io.quorumlb.ovs.packet.NeighbourRequest;
import io.quorumlb.ovs.packet.PathCheck;
import io.quorumlb.ovs.packet.ProvisionalResponses;
import io.quorumlb.ovs.packet.RoutedEcho;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An action that the core requests from the shell. Effects are level-triggered: the core repeats one until it sees the
 * result.
 */
public sealed interface NodeEffect {
    /** Sends a health probe. Results in {@link NodeEvent.ProbeFinished}. */
    record Probe(ProbeTarget target) implements NodeEffect {}

    /** Sends a gossip message, best effort. A queued message may be replaced by the next one. */
    record Gossip(NodeId to, GossipMessage message) implements NodeEffect {}

    /** Proposes a command. Only {@code Proposals} emits it. Results in {@link NodeEvent.ProposalFinished}. */
    record Propose(Command command) implements NodeEffect {}

    /**
     * Transfers this node's leadership. The only result is a leadership change.
     *
     * @param to the new leader; empty for any other voter
     * @param reason a human-readable reason
     */
    record TransferLeadership(Optional<NodeId> to, String reason) implements NodeEffect {}

    /** Requests a read barrier from the leader. Results in {@link NodeEvent.BarrierFinished}. */
    record ReadBarrier() implements NodeEffect {}

    /** Writes to the lease gate, after all earlier writes. Results in {@link NodeEvent.LeaseWritten}. */
    record WriteLease(long number, LeaseUpdate update) implements NodeEffect {}

    /** Starts a new read barrier for the renewal with this number. Results in {@link NodeEvent.LeaseConfirmed}. */
    record ConfirmLease(long number) implements NodeEffect {}

    /** Reads the whole switch. Results in {@link NodeEvent.SwitchRead} or {@link NodeEvent.SwitchFailed}. */
    record ReadSwitch() implements NodeEffect {}

    /**
     * Dumps the flows of some pools. Results in {@link NodeEvent.PoolsRead} or {@link NodeEvent.SwitchFailed}. Fails if
     * the switch may have restarted since the last dump.
     */
    record ReadPools(SortedSet<Integer> pools) implements NodeEffect {
        public ReadPools {
            pools = Collections.unmodifiableSortedSet(new TreeSet<>(pools));
        }
    }

    /** Applies a flow delta. Results in {@link NodeEvent.SwitchChanged} or {@link NodeEvent.ChangeUnconfirmed}. */
    record ChangeSwitch(FlowDelta delta) implements NodeEffect {}

    /**
     * Takes the switch's hash fingerprint. Results in {@link NodeEvent.FingerprintTaken} or {@link
     * NodeEvent.FingerprintFailed}.
     *
     * @param number matches the result to the request
     * @param source the Ethernet source of the test packets
     * @param destination the Ethernet destination of the test packets
     */
    record TakeFingerprint(long number, MacAddress source, MacAddress destination) implements NodeEffect {}

    /**
     * Writes a peer's connection table into the switch, and ends any earlier transfer. Results in {@link
     * NodeEvent.TableTransferred} or {@link NodeEvent.TableTransferFailed}.
     *
     * @param number matches the result to the request
     * @param overrides true if the peer's table has missed less, so that its entries override this switch's
     * @param replication the replication that the switch is verified to have
     */
    record PullTable(long number, NodeId peer, boolean overrides, Replication replication) implements NodeEffect {}

    /** Computes the digest of the committed state at a Raft index. Results in {@link NodeEvent.StateDigestComputed}. */
    record ComputeStateDigest(long index, ClusterState state) implements NodeEffect {}

    /**
     * Resolves a pool's DNS name. Results in {@link NodeEvent.NameResolved}.
     *
     * @param askedAt matches the result to the request
     */
    record ResolveName(int poolId, MonotonicTime askedAt, DnsSource source) implements NodeEffect {}

    /**
     * Makes one attempt to deliver a message. Always results in {@link NodeEvent.WebhookSent}.
     *
     * @param cluster the cluster ID
     * @param version the version of the webhook's queue
     */
    record SendWebhook(String cluster, Webhook webhook, long stream, long version, WebhookMessage message)
            implements NodeEffect {
        /** Returns the result event of an attempt without a Retry-After header. */
        public NodeEvent.WebhookSent finished(DeliveryResult result) {
            return new NodeEvent.WebhookSent(stream, version, result, Duration.ZERO);
        }
    }

    /** Rebuilds all flows outside the loop. Results in {@link NodeEvent.RebuildDiffers}, or in no event. */
    record RebuildFlows(NodeState state) implements NodeEffect {
        @Override
        public String toString() {
            return "RebuildFlows";
        }
    }

    /** Evaluates all services and nodes outside the loop. Results in {@link NodeEvent.StatusObserved}. */
    record ObserveStatus(NodeState state) implements NodeEffect {
        @Override
        public String toString() {
            return "ObserveStatus";
        }
    }

    /** Sends frames out of a switch port. Has no result. */
    record SendFrames(int port, List<AddressFrame> frames) implements NodeEffect {
        public SendFrames {
            frames = List.copyOf(frames);
        }
    }

    /** Keeps peer links to exactly these nodes. */
    record ConnectNodes(SortedMap<NodeId, IpAddress> addresses) implements NodeEffect {
        public ConnectNodes {
            addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
        }
    }

    /**
     * Probes another node's switch and kernel. Results in {@link NodeEvent.PeerPathProbed}.
     *
     * @param node the other node
     * @param source this node's local address in a segment
     * @param target the other node's local address in that segment; for an echo request, its gateway address
     * @param echo present if the probe is an echo request to the other node's switch; otherwise it is a TCP connection
     *     to its kernel
     */
    record ProbePeerPath(NodeId node, IpAddress source, IpAddress target, Optional<Echo> echo, Duration timeout)
            implements NodeEffect {
        public ProbePeerPath withTimeout(Duration other) {
            return new ProbePeerPath(node, source, target, echo, other);
        }

        /**
         * The link-layer path of an echo request.
         *
         * @param interfaceName this node's interface in the segment
         * @param from its MAC address
         * @param to the other node's MAC address
         */
        public record Echo(String interfaceName, MacAddress from, MacAddress to) {}
    }

    /** Sends path checks. Always results in one {@link NodeEvent.PathsChecked}. */
    record CheckPaths(ConntrackZones zones, List<PathCheck> checks) implements NodeEffect {
        public CheckPaths {
            checks = List.copyOf(checks);
        }

        /** Returns the result event of checks that were not sent. */
        public NodeEvent.PathsChecked notSent() {
            return new NodeEvent.PathsChecked(checks.stream()
                    .map(check -> check.ended(PathCheck.Outcome.UNKNOWN))
                    .toList());
        }
    }

    /**
     * Sends echo requests from the host's interface, and reads the link's figures. Results in {@link
     * NodeEvent.EchoesFinished}, or in no event after a local error.
     *
     * @param mac the interface's MAC address
     * @param bursts may be empty
     */
    record SendEchoes(EchoBurst.Purpose purpose, Attachment link, MacAddress mac, List<EchoBurst> bursts)
            implements NodeEffect {
        public SendEchoes {
            bursts = List.copyOf(bursts);
        }
    }

    /**
     * Sends echo requests to a segment's router, which must route them back. Results in {@link
     * NodeEvent.RoutedEchoesFinished}, or in no event after a local error.
     *
     * @param round matches the result to the request
     * @param introductions the ARP requests and neighbour solicitations that go first
     * @param echoes in the order of sending
     */
    record SendRoutedEchoes(
            long round,
            String segment,
            Attachment link,
            List<AddressFrame> introductions,
            List<RoutedEcho> echoes,
            Duration timeout)
            implements NodeEffect {
        public SendRoutedEchoes {
            introductions = List.copyOf(introductions);
            echoes = List.copyOf(echoes);
        }
    }

    /**
     * Makes the controller respond for addresses on a link, in place of the earlier ones. The responses end by themselves
     * unless this is repeated within {@link #VALIDITY}.
     *
     * @param responses empty to stop
     */
    record RespondProvisionally(Attachment link, Optional<ProvisionalResponses> responses) implements NodeEffect {
        /** Several rounds of probes, and longer than a pause that the core does not notice. */
        public static final Duration VALIDITY = Duration.ofSeconds(2);
    }

    /** Stores the wall-clock time as that of the last contact with a leader. Has no result. */
    record RecordLeaderContact() implements NodeEffect {}

    /** Deletes that time durably. Has no result. */
    record ForgetLeaderContact() implements NodeEffect {}

    /** Reads the kernel's interfaces and neighbours. Results in {@link NodeEvent.NetworkRead}. */
    record ReadNetwork() implements NodeEffect {}

    /** Sends ARP or ND requests. Responses, if any, arrive as {@link NodeEvent.NeighbourUpdates}. */
    record ResolveNeighbours(List<NeighbourRequest> requests) implements NodeEffect {
        public ResolveNeighbours {
            requests = List.copyOf(requests);
        }
    }

    /** Sets entries of the kernel's neighbour table to the MAC addresses that the switch uses. */
    record CorrectNeighbour(List<NeighbourEntry> entries) implements NodeEffect {
        public CorrectNeighbour {
            entries = List.copyOf(entries);
        }

        public CorrectNeighbour(NeighbourEntry entry) {
            this(List.of(entry));
        }
    }

    /** Keeps an interface in exactly these solicited-node groups, besides those of its own addresses. */
    record JoinGroups(String interfaceName, SortedSet<Ipv6Address> groups) implements NodeEffect {
        public JoinGroups {
            groups = Collections.unmodifiableSortedSet(new TreeSet<>(groups));
        }
    }

    /**
     * Makes the tc filters of a shared interface redirect exactly these addresses to the switch, and repairs them.
     * Also prepares the host as a member of direct pools, or reverts that.
     * Results in {@link NodeEvent.NetworkRead}.
     */
    record RedirectAddresses(String interfaceName, SortedSet<IpAddress> addresses, LocalDelivery local)
            implements NodeEffect {
        public RedirectAddresses {
            addresses = Collections.unmodifiableSortedSet(new TreeSet<>(addresses));
        }
    }

    /**
     * Announces exactly these host routes and renews the route lease. Results in {@link NodeEvent.AnnouncementRead}.
     *
     * @param backups those of them that the routers must use only if no other node has a normal route
     */
    record Announce(SortedSet<IpAddress> addresses, SortedSet<IpAddress> backups) implements NodeEffect {
        public Announce {
            addresses = Collections.unmodifiableSortedSet(new TreeSet<>(addresses));
            backups = Collections.unmodifiableSortedSet(new TreeSet<>(backups));
        }
    }

    /** Renews the route lease without changing the routes. Results in {@link NodeEvent.AnnouncementRead}. */
    record KeepAnnounced() implements NodeEffect {}

    /** Like {@link KeepAnnounced}, and also restores routes that were withdrawn only because the lease expired. */
    record RestoreAnnounced() implements NodeEffect {}

    /** Withdraws all routes. Results in {@link NodeEvent.AnnouncementRead}. */
    record Withdraw(String reason) implements NodeEffect {}

    /**
     * Logs an event for operators, once per change.
     *
     * @param severity the log level
     * @param code the event name: lower case with dashes, from a small fixed set, because it is a metric label
     * @param message the human-readable text
     */
    record LogEvent(Severity severity, String code, String message) implements NodeEffect {}

    /** The log level of an event. */
    enum Severity {
        /** Normal operation. */
        INFO,
        /** Needs an operator's attention. */
        WARNING
    }
}
