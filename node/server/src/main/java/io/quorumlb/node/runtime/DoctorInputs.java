package io.quorumlb.node.runtime;

import io.quorumlb.linux.datapath.ConntrackSysctl;
import io.quorumlb.linux.datapath.KernelDatapath;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.doctor.Doctor;
import io.quorumlb.node.setup.NetworkReconciler;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.BridgeTypes;
import io.quorumlb.ovs.install.OvsBridge;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;

/** Gives the doctor of a forwarding node access to the host. */
final class DoctorInputs {
    private DoctorInputs() {}

    static Doctor.Sources of(NodeContext node, NodeCredentials credentials, NetworkReconciler reconciler) {
        NodeConfiguration configuration = node.configuration;
        List<Attachment> attachments = node.settings.attachments().stream()
                .filter(attachment -> !attachment.shared())
                .toList();
        // An operator is waiting for the response, so a slower switch counts as unreachable.
        var bridge = new OvsBridge(
                configuration.ovs().rundir(),
                configuration.ovs().bridge(),
                Duration.ofSeconds(1),
                Duration.ofSeconds(1));
        return new Doctor.Sources(
                new TreeSet<>(
                        attachments.stream().map(Attachment::interfaceName).toList()),
                configuration.portsVisibleToHost(),
                configuration.dataplane().usesPacketSockets() ? configuration.networkPorts() : new TreeSet<>(),
                configuration.data(),
                configuration.sharedLinks(),
                configuration.announce().map(bird -> new Doctor.Bird(bird.birdSocket(), bird.lease())),
                ConntrackSysctl.ROOT,
                configuration.dataplane().datapathType() == DatapathType.SYSTEM
                        ? List.of(ConntrackSysctl.values())
                        : List.of(),
                () -> configuration.dataplane().datapathType() == DatapathType.SYSTEM
                        && KernelDatapath.lacksUpcallHandlers(),
                () -> DataplaneCheck.differences(configuration, BridgeTypes.read(bridge)),
                () -> ZoneConflicts.find(bridge, configuration.dataplane()),
                reconciler::zoneTimeoutError,
                credentials::certificates,
                credentials.clients::rejectedPeers,
                credentials::readableSecrets,
                Node.version().orElse(""));
    }
}
