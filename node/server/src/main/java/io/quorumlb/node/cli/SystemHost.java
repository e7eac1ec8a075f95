package io.quorumlb.node.cli;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.limits.ConntrackCapacity;
import io.quorumlb.node.setup.Distribution;
import io.quorumlb.node.setup.NetworkSetup;
import io.quorumlb.node.setup.SharedLink;
import io.quorumlb.node.setup.Systemctl;
import io.quorumlb.node.setup.WitnessUnit;
import io.quorumlb.ovs.neighbour.AddressProbe;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** Controls the host that this process runs on. */
final class SystemHost implements HostControl {
    /** Exists if systemd is the host's service manager; see sd_booted(3). */
    private static final Path SYSTEMD = Path.of("/run/systemd/system");

    /** One of these exists on a host with Open vSwitch, which the package only recommends. */
    private static final List<String> SWITCH_FILES =
            List.of("/run/openvswitch/db.sock", "/usr/bin/ovs-vsctl", "/usr/local/bin/ovs-vsctl");

    /** Long enough for one retransmitted SYN. */
    private static final int CONNECT_MILLIS = 1500;

    @Override
    public SortedMap<IpAddress, MacAddress> resolve(String interfaceName, SortedMap<IpAddress, IpAddress> senders)
            throws IOException {
        return AddressProbe.resolve(interfaceName, senders);
    }

    @Override
    public Optional<String> obstacle(SharedLink link) throws IOException {
        if (SWITCH_FILES.stream().map(Path::of).noneMatch(Files::exists)) {
            return Optional.of("a node that forwards traffic needs Open vSwitch: %s and repeat this command"
                    .formatted(Distribution.current().switchInstallation()));
        }
        try {
            return link.device().obstacle();
        } catch (LinuxException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public ConntrackCapacity capacity() {
        return ConntrackCapacity.read();
    }

    @Override
    public Port connect(IpAddress address, int port) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getByAddress(address.bytes()), port), CONNECT_MILLIS);
            return Port.OPEN;
        } catch (ConnectException _) {
            return Port.CLOSED;
        } catch (IOException _) {
            return Port.BLOCKED;
        }
    }

    /** Returns true if the file is the one that the systemd unit runs. */
    static boolean isRunByUnit(Path file) {
        return Files.isDirectory(SYSTEMD)
                && file.toAbsolutePath().normalize().equals(Path.of(NodeCommand.DEFAULT_FILE));
    }

    @Override
    public boolean start(Path file, NodeConfiguration configuration, PrintStream out) throws IOException {
        if (!isRunByUnit(file)) {
            return false;
        }
        // The unit would do this too, but report a failure only in the journal.
        if (configuration.isWitness()) {
            var _ = WitnessUnit.SYSTEM.install();
        } else {
            var _ = WitnessUnit.SYSTEM.remove();
            if (!Files.exists(configuration.network().rundir().resolve("db.sock"))) {
                // RHEL does not start a service when it installs it.
                Systemctl.SYSTEM.enableAndStart(List.of(Distribution.current().switchUnit()));
            }
            var _ = new NetworkSetup(configuration.network(), out).apply();
        }
        if (configuration.announce().isPresent()) {
            startBird();
        }
        try {
            Systemctl.SYSTEM.enableAndStart(List.of("quorumlb-network.service", "quorumlb-node.service"));
        } catch (IOException e) {
            throw new IOException(
                    "node %s did not start: %s\nSee 'journalctl -u quorumlb-network -u quorumlb-node', then repeat this command."
                            .formatted(configuration.self(), e.getMessage()),
                    e);
        }
        return true;
    }

    private static void startBird() throws IOException {
        try {
            // Debian starts BIRD when it installs it, with an example configuration.
            Systemctl.SYSTEM.reloadIfRunning("bird.service");
            Systemctl.SYSTEM.enableAndStart(List.of("bird.service", "quorumlb-watchdog.service"));
        } catch (IOException e) {
            throw new IOException(
                    "BIRD did not start: %s\nSee 'bird -p' and 'journalctl -u bird', then repeat this command."
                            .formatted(e.getMessage()),
                    e);
        }
    }
}
