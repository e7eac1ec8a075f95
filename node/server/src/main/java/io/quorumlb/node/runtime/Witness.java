package io.quorumlb.node.runtime;

import io.quorumlb.consensus.raft.RaftStartException;
import io.quorumlb.consensus.raft.RatisLog;
import io.quorumlb.linux.system.BootTime;
import io.quorumlb.node.announce.NoAnnouncer;
import io.quorumlb.node.api.write.FencedLog;
import io.quorumlb.node.api.write.LinkProbe;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.doctor.Doctor;
import io.quorumlb.node.doctor.MembershipFindings;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.SourceNatTable;
import io.quorumlb.node.probe.Prober;
import io.quorumlb.node.shell.EffectPerformer;
import io.quorumlb.ovs.pipeline.counter.TrackedConnections;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;
import java.util.TreeMap;

/** Runs a node without a switch, and without any call that needs a capability. */
final class Witness {
    private Witness() {}

    /** Runs the node on the calling thread until that is interrupted. */
    static void run(NodeContext node) throws IOException, InterruptedException, RaftStartException {
        NodeConfiguration configuration = node.configuration;
        Controller controller = node.controller;
        var none = new NoSwitch();
        var prober = new Prober(configuration.probeCertificates());
        try (var credentials = new NodeCredentials(node);
                var cluster = new ClusterConnection(node, credentials.peers);
                var doctor = Doctor.start(
                        controller::state,
                        Doctor.Sources.ofWitness(
                                configuration.data(),
                                credentials::certificates,
                                credentials.clients::rejectedPeers,
                                credentials::readableSecrets,
                                Node.version().orElse("")),
                        InstantSource.system(),
                        BootTime::nanos)) {
            RatisLog log = cluster.awaitLog();
            PeerLinks links = cluster.links;
            var fenced = new FencedLog(log, controller::state);
            Controller.Endpoints endpoints = controller.endpoints(
                    fenced,
                    links,
                    credentials.clients,
                    none,
                    SourceNatTable.NONE,
                    (_, _) -> {
                        throw NoSwitch.absent();
                    },
                    () -> MembershipFindings.extend(
                            doctor.examine(), controller.state(), log.members(), controller.now()),
                    _ -> true,
                    LinkProbe.NONE,
                    credentials.installer);
            try (var meters = controller.meters(
                            configuration.data(),
                            new Controller.AdapterCounters(
                                    () -> 0, () -> 0, () -> new TrackedConnections(new TreeMap<>()), log::figures));
                    var performer = controller.performer(new EffectPerformer.Ports(
                            meters.instrument(prober::probe),
                            _ -> new ProbeAttempt.NotSent<>("a witness cannot probe a switch"),
                            gossip -> links.send(gossip.to(), gossip.message()),
                            fenced,
                            none,
                            Optional::empty,
                            requests -> requests,
                            _ -> {},
                            _ -> {},
                            new NoAnnouncer(),
                            _ -> cluster.connect()))) {
                new NodeServer(node, credentials, log).serve(endpoints, fenced, meters, performer, () -> {});
            }
        }
    }
}
