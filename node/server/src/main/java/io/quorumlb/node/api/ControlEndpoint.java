package io.quorumlb.node.api;

import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.node.access.JoinOffers;
import io.quorumlb.node.api.call.BeforeResponse;
import io.quorumlb.node.api.call.DivergenceFence;
import io.quorumlb.node.api.call.ReadConsistency;
import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.api.cluster.LeadershipTransferHandler;
import io.quorumlb.node.api.cluster.MaintenanceHandler;
import io.quorumlb.node.api.cluster.MoveGate;
import io.quorumlb.node.api.cluster.ServeAloneHandler;
import io.quorumlb.node.api.config.ConfigPlanner;
import io.quorumlb.node.api.connection.ConnectionHandler;
import io.quorumlb.node.api.traffic.TrafficCollector;
import io.quorumlb.node.api.write.AddressGate;
import io.quorumlb.node.api.write.AddressProber;
import io.quorumlb.node.api.write.LinkProbe;
import io.quorumlb.node.api.write.WriteExecutor;
import io.quorumlb.node.api.write.WriteProposer;
import io.quorumlb.node.backup.BackupPager;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.peer.LeaderRoutes;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.SourceNatTable;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.node.state.ReportedRevision;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.tls.CertificateInstaller;
import io.quorumlb.node.traffic.TrafficReporter;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.TracedPacket;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Implements ControlService. Any node accepts any request: writes are forwarded to the leader, and reads are served
 * from this node's applied state and gossip.
 */
public final class ControlEndpoint implements BindableService {
    private final StateWatch watch;
    private final JoinOffers offers;
    private final RpcRegistry rpcs;
    private final BeforeResponse revisionRecorder;

    /**
     * Creates the endpoint. Its handlers block, so the server must run each call on its own thread.
     *
     * @param watch the node's state
     * @param log the local Raft log, to which commands are proposed first
     * @param links connections to the other nodes
     * @param journal the committed changes
     * @param reported the highest revision in this node's responses, also before a restart
     * @param localTraffic reports this node's traffic
     * @param tracer traces a packet on this node; throws IllegalArgumentException for an invalid packet
     * @param rejections supplies the client requests that this node has rejected
     * @param diagnostics runs this node's diagnostics; may take a second
     * @param nanoTime the monotonic clock of the node's state, in nanoseconds
     * @param probe finds the hosts that have the addresses of a write
     * @param sourceNat this node's source NAT connections
     * @param certificates installs this node's renewed certificates
     * @param loop delivers an event to this node's loop
     * @param random draws the enrollments of new nodes
     */
    public ControlEndpoint(
            StateWatch watch,
            ReplicatedLog log,
            PeerLinks links,
            ChangeJournal journal,
            ReportedRevision reported,
            TrafficReporter localTraffic,
            Function<TracedPacket, NodeTrace> tracer,
            Supplier<List<AuditRecord>> rejections,
            Supplier<Examination> diagnostics,
            LongSupplier nanoTime,
            LinkProbe probe,
            SourceNatTable sourceNat,
            CertificateInstaller certificates,
            Consumer<NodeEvent> loop,
            RandomGenerator random) {
        var routes = new LeaderRoutes(log, links, () -> watch.current().leadership(), nanoTime);
        var reads = new ReadConsistency(watch, log, journal::index, reported, nanoTime);
        var writes = new WriteExecutor(
                watch,
                reads,
                new WriteProposer(watch, routes, reads, nanoTime),
                new AddressGate(watch, new AddressProber(watch, links, probe), nanoTime));
        var computeThreads = new RoleThreads("tables-");
        this.watch = watch;
        this.revisionRecorder = new BeforeResponse(() -> reported.raise(journal.revision()));
        this.offers = new JoinOffers(nanoTime);
        this.rpcs = new RpcRegistry(watch, reads, writes, computeThreads, nanoTime);
        var planner = new ConfigPlanner(watch, rpcs::now);
        var traffic = new TrafficCollector(watch, links, localTraffic, rpcs::now);
        new ObjectRpcs(rpcs, watch, planner).register();
        new MemberRpcs(rpcs, watch, planner, links, computeThreads, traffic).register();
        new TableRpcs(rpcs, watch, planner, computeThreads, nanoTime).register();
        new ConfigurationRpcs(rpcs, watch, planner, new BackupPager(nanoTime)).register();
        new StatusRpcs(rpcs, watch, links, computeThreads, traffic, tracer, diagnostics).register();
        new SearchRpcs(rpcs, watch, journal, computeThreads, traffic).register();
        new EventRpcs(rpcs, watch, links, journal, rejections).register();
        var maintenance = new MaintenanceHandler(watch, links, nanoTime);
        var transfer = new LeadershipTransferHandler(watch, log, routes);
        new NodeRpcs(
                        rpcs,
                        watch,
                        writes,
                        offers,
                        maintenance,
                        transfer,
                        new ServeAloneHandler(watch, loop),
                        new MoveGate(watch, loop, rpcs::now),
                        random)
                .register();
        new ConnectionRpcs(rpcs, watch, new ConnectionHandler(links, sourceNat, nanoTime), traffic).register();
        new CertificateRpcs(rpcs, watch, links, writes, certificates).register();
        new WebhookRpcs(rpcs, watch).register();
        rpcs.dryRun();
        rpcs.linearizableRead();
    }

    /** Returns the join offers stored for new nodes. */
    public JoinOffers offers() {
        return offers;
    }

    /** Returns the service. Its handlers block, so the server must run each call on its own thread. */
    @Override
    public ServerServiceDefinition bindService() {
        return ServerInterceptors.intercept(rpcs.bind(), revisionRecorder, new DivergenceFence(watch));
    }
}
