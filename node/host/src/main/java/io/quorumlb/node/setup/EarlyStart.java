package io.quorumlb.node.setup;

import io.quorumlb.linux.BootTime;
import io.quorumlb.linux.KernelDatapath;
import io.quorumlb.linux.LinuxException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Finds a switch that started too early, and starts it again. Open vSwitch 3.1.0, that of Debian 12, counts no processors in the
 * first ten seconds of its machine. If it opens the kernel's datapath then, and there are no more than two, it listens to none:
 * the kernel has nobody to hand new packets to, and nothing but a new start of the switch changes that.
 */
final class EarlyStart {
    private static final Duration COUNTS_PROCESSORS = Duration.ofSeconds(11);
    /** With many flows of others that are saved and brought back. */
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(200);
    private static final Path SYSTEM_BUS = Path.of("/run/dbus/system_bus_socket");
    private static final String UNIT = "openvswitch-switch.service";
    private static final String FAULT =
            "the switch forwards nothing in the kernel, because it started too early after the machine";

    private final NetworkSettings settings;
    private final SwitchConfiguration configuration;

    EarlyStart(NetworkSettings settings, SwitchConfiguration configuration) {
        this.settings = settings;
        this.configuration = configuration;
    }

    /** Returns what is to be so before a bridge is of use. */
    Task task() {
        return new Task(
                "the switch takes new connections; one that started too early after the machine does not, and is"
                        + " started again",
                this::heard,
                this::restart);
    }

    /** A switch that is at its start, or that has just been given its flows back, comes to its end before it is judged. */
    private boolean heard() throws IOException, LinuxException {
        if (!KernelDatapath.unheard()) {
            return true;
        }
        configuration.change();
        return configuration
                        .layout()
                        .settings()
                        .getOrDefault("flow-restore-wait", "")
                        .equals("true")
                || !KernelDatapath.unheard();
    }

    /** Debian's service saves the flows of all bridges before it stops the switch, and brings them back. */
    private void restart() throws IOException, LinuxException {
        if (!startedBySystemd()) {
            throw new IOException(FAULT + ". Start it again: /usr/share/openvswitch/scripts/ovs-ctl restart");
        }
        while (BootTime.nanos() < COUNTS_PROCESSORS.toNanos()) {
            LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
        }
        try {
            SystemdBus.reload(SYSTEM_BUS, UNIT);
        } catch (IOException e) {
            throw new IOException(
                    "%s, and systemd does not start it again (%s). Run 'systemctl reload openvswitch-switch'"
                            .formatted(FAULT, e.getMessage()),
                    e);
        }
        long start = System.nanoTime();
        while (KernelDatapath.unheard()) {
            if (System.nanoTime() - start > LIMIT.toNanos()) {
                throw new IOException(
                        "%s, also %d s after 'systemctl reload openvswitch-switch'; 'journalctl -u %s' says more"
                                .formatted(FAULT, LIMIT.toSeconds(), UNIT));
            }
            LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
        }
        configuration.reconnect();
    }

    private boolean startedBySystemd() throws IOException {
        String process =
                Files.readString(settings.rundir().resolve("ovs-vswitchd.pid")).strip();
        Path group = Path.of("/proc", process, "cgroup");
        // A switch in another container has no such file here.
        return Files.exists(group) && Files.readString(group).contains("/ovs-vswitchd.service");
    }
}
