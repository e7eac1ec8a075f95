package io.quorumlb.node.core.state;

import io.quorumlb.consensus.log.DiskLatency;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.LogCondition;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.webhook.DeliveryResult;
import io.quorumlb.consensus.webhook.WebhookEvent;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.discovery.state.DnsResult;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.NodePort;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.report.state.CertificateReport;
import io.quorumlb.node.core.report.state.CommittedDigest;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.flow.SwitchDatabase;
import io.quorumlb.ovs.flow.SwitchSilence;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.packet.EchoBurst;
import io.quorumlb.ovs.packet.LinkReading;
import io.quorumlb.ovs.packet.NeighbourRequest;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import io.quorumlb.ovs.packet.PathCheck;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** An input that the shell delivers to the core. */
public sealed interface NodeEvent {
    /** Time has passed. */
    record Tick() implements NodeEvent {}

    /** The controller was asked to exit, for example because its host shuts down. */
    record StopRequested() implements NodeEvent {}

    /** The controller was asked to exit, and its successor will start at once. */
    record RestartRequested() implements NodeEvent {}

    /** An operator has told the node to serve its last committed state until it has a leader again. */
    record ServeAloneRequested() implements NodeEvent {}

    /** A member's probe with this number finished. */
    record ProbeFinished(int memberId, long number, ProbeResult result) implements NodeEvent {}

    /** An event that changes nothing arrived at this time, and has waited for the next step. */
    record Deferred(MonotonicTime at, NodeEvent event) implements NodeEvent {}

    /** A local error kept a member's probe with this number from being sent. */
    record ProbeNotSent(int memberId, long number, String error) implements NodeEvent {}

    /** A local error kept a probe of another node's datapath from being sent. */
    record PeerProbeNotSent(String error) implements NodeEvent {}

    /** An effect of this kind threw an unexpected exception. Its own result event, if it has one, is delivered too. */
    record EffectFailed(String effect, String error) implements NodeEvent {}

    /** A peer sent a gossip message with its own and relayed records. */
    record GossipReceived(NodeId from, GossipMessage message) implements NodeEvent {}

    /** New Raft entries were applied. */
    record LogAdvanced(long index, ClusterState state) implements NodeEvent {}

    /** The Raft leadership changed. */
    record LeadershipChanged(Leadership leadership) implements NodeEvent {}

    /** A check of another node's two ports has ended. It is repeated every few seconds while a port fails. */
    record PortsChecked(NodeId peer, List<NodePort> failed) implements NodeEvent {
        public PortsChecked {
            failed = List.copyOf(failed);
        }
    }

    /** The Raft log disk became slow, stalled or recovered. */
    record DiskSpeedChanged(DiskLatency latency) implements NodeEvent {}

    /** A problem of the open Raft log began or changed, or ended if the detail is empty. */
    record LogConditionChanged(LogCondition condition, String detail) implements NodeEvent {}

    /** The Raft log closed permanently and the controller is about to exit. The reason is human-readable. */
    record LogFailed(String reason) implements NodeEvent {}

    /** A read barrier finished; {@code caughtUp} is false if no leader responded in time. */
    record BarrierFinished(boolean caughtUp) implements NodeEvent {}

    /** A write of the lease finished; {@code error} is empty if the kernel has applied it. */
    record LeaseWritten(long number, String error) implements NodeEvent {}

    /** The read barrier of a lease finished. If it passed, the entries that it covers were delivered before. */
    record LeaseConfirmed(long number, boolean passed) implements NodeEvent {}

    /** A proposal of this node finished. */
    record ProposalFinished(Command command, ProposeOutcome outcome) implements NodeEvent {}

    /**
     * A full flow dump finished.
     *
     * @param snapshot the switch's contents
     * @param flowModsSent the number of flow-mods since the process started
     */
    record SwitchRead(SwitchSnapshot snapshot, long flowModsSent) implements NodeEvent {}

    /** A part of a large switch was read. The next {@link NodeEffect.ReadSwitch} continues with the rest. */
    record SwitchPartlyRead() implements NodeEvent {}

    /**
     * A flow dump of some pools finished, from the same switch process as the previous dump.
     *
     * @param pools the pool IDs
     * @param part their flows, with all ports and groups
     * @param flowModsSent the number of flow-mods since the process started
     */
    record PoolsRead(SortedSet<Integer> pools, SwitchSnapshot part, long flowModsSent) implements NodeEvent {
        public PoolsRead {
            pools = Collections.unmodifiableSortedSet(new TreeSet<>(pools));
        }
    }

    /** The requested flow change is active. */
    record SwitchChanged() implements NodeEvent {}

    /**
     * The switch rejected a change, or did not confirm in time that it is applied and in use. Only a flow dump can show
     * the result.
     */
    record ChangeUnconfirmed(String reason) implements NodeEvent {}

    /** The fingerprint with this number was taken. */
    record FingerprintTaken(long number, Fingerprint fingerprint) implements NodeEvent {}

    /** The fingerprint with this number could not be taken. */
    record FingerprintFailed(long number, String reason) implements NodeEvent {}

    /** The nftables rule of the slot function had this difference, and was restored. */
    record SlotRuleRepaired(String difference) implements NodeEvent {}

    /** The nftables rule of the slot function cannot be restored. */
    record SlotRuleFailed(String reason) implements NodeEvent {}

    /** The digest of the committed state was computed. */
    record StateDigestComputed(CommittedDigest digest) implements NodeEvent {}

    /** The query for a pool's DNS name finished. */
    record NameResolved(NodeEffect.ResolveName query, DnsResult result) implements NodeEvent {}

    /** A flow dump failed, so the switch's contents are unknown. */
    record SwitchFailed(String reason) implements NodeEvent {}

    /** Another program changed flows since the last dump. */
    record FlowsModified() implements NodeEvent {}

    /** The switch has stopped responding to echo requests, or responds again. */
    record SwitchSilenceChanged(SwitchSilence silence) implements NodeEvent {}

    /** The connection to the switch was lost, so its contents are unknown. */
    record SwitchLost(String reason) implements NodeEvent {}

    /**
     * A peer's connection table was written into the switch.
     *
     * @param number the number of the request
     * @param entries the number of entries received
     * @param complete true if the peer's table was complete throughout the transfer
     */
    record TableTransferred(long number, long entries, boolean complete) implements NodeEvent {}

    /** A transfer of a peer's connection table failed. Some of its entries may have been written. */
    record TableTransferFailed(long number, String reason) implements NodeEvent {}

    /** The status of the source NAT controller has changed. */
    record SourceNatObserved(NatStatus status) implements NodeEvent {}

    /** The number of open source NAT connections has changed. It is empty while it is unknown. */
    record ConnectionsCounted(Optional<OpenConnections> open) implements NodeEvent {}

    /**
     * A delivery attempt has ended.
     *
     * @param retryAfter the delay that the receiver has requested; zero if none
     */
    record WebhookSent(long stream, long version, DeliveryResult result, Duration retryAfter) implements NodeEvent {}

    /** The services and nodes whose status differs from the one recorded for webhooks. */
    record StatusObserved(List<WebhookEvent> changes) implements NodeEvent {}

    /** A full rebuild differs from the verified flows or the neighbour table. */
    record RebuildDiffers(String difference) implements NodeEvent {}

    /** OVSDB reported the switch's configuration. */
    record DatabaseRead(SwitchDatabase database) implements NodeEvent {}

    /** OVSDB cannot be read. The last known configuration may be outdated. */
    record DatabaseFailed(String reason) implements NodeEvent {}

    /**
     * A probe of another node's datapath finished.
     *
     * @param node the other node
     * @param responded true if its kernel responded through its switch
     */
    record PeerPathProbed(NodeId node, boolean responded) implements NodeEvent {}

    /** The echo requests through a segment's router have ended, with the sender of each reply. */
    record RoutedEchoesFinished(long round, String segment, List<IpAddress> replied) implements NodeEvent {
        public RoutedEchoesFinished {
            replied = List.copyOf(replied);
        }
    }

    /** A previous controller process last had contact with a leader so long ago, by the wall clock. */
    record LeaderContactRead(Duration age) implements NodeEvent {}

    /** An operator's move waits for fresh path checks of these pools, or of all if there are none. */
    record PathChecksRequested(long id, SortedSet<Integer> pools) implements NodeEvent {
        public PathChecksRequested {
            pools = Collections.unmodifiableSortedSet(new TreeSet<>(pools));
        }
    }

    /** The path checks of one request have ended. */
    record PathsChecked(List<PathCheck.Result> results) implements NodeEvent {
        public PathsChecked {
            results = List.copyOf(results);
        }
    }

    /** The echo requests of one round have ended. */
    record EchoesFinished(
            EchoBurst.Purpose purpose, Attachment link, LinkReading reading, List<EchoBurst.Result> results)
            implements NodeEvent {
        public EchoesFinished {
            results = List.copyOf(results);
        }
    }

    /**
     * The node's segment attachments changed.
     *
     * @param segments all attachments, by segment name
     */
    record AttachmentsChanged(SortedMap<String, Attachment> segments) implements NodeEvent {
        public AttachmentsChanged {
            segments = Collections.unmodifiableSortedMap(new TreeMap<>(segments));
        }
    }

    /** The kernel's interfaces and neighbours were read. */
    record NetworkRead(NetworkView view) implements NodeEvent {}

    /** ARP/ND packets or the kernel reported MAC addresses. */
    record NeighbourUpdates(List<NeighbourUpdate> updates) implements NodeEvent {
        public NeighbourUpdates {
            updates = List.copyOf(updates);
        }
    }

    /** These ARP or ND requests could not be sent. */
    record NeighbourRequestsNotSent(List<NeighbourRequest> requests) implements NodeEvent {
        public NeighbourRequestsNotSent {
            requests = List.copyOf(requests);
        }
    }

    /**
     * The node's certificates were checked. They may be unchanged.
     *
     * @param now the wall clock time
     */
    record CertificatesChecked(CertificateReport certificates, Instant now) implements NodeEvent {}

    /**
     * The route announcer completed or failed a request.
     *
     * @param announced true if the routes are announced now
     * @param problem the announcer's error; empty on success
     */
    record AnnouncementRead(boolean announced, String problem) implements NodeEvent {}
}
