package io.quorumlb.node.setup;

import io.quorumlb.linux.ConntrackSysctl;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.ovs.flow.DatapathType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the host network with the result of setup while the node runs. Each restart of the switch resets part of
 * it, and a reload of the host firewall removes the ingress guard. If setup never ran, no interface is touched. On the
 * kernel datapath the conntrack sysctls are reconciled too, with or without setup.
 */
public final class NetworkCare implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NetworkCare.class);
    private static final Duration PERIOD = Duration.ofSeconds(2);
    /** The period after a switch restart, because probes and BGP wait for the repair. */
    private static final Duration SOON = Duration.ofMillis(100);

    private static final Duration HURRY = Duration.ofSeconds(15);

    private final NetworkSettings settings;
    private final Path switchProcess;
    private final Guard guard;
    private final AtomicLong hurryUntil = new AtomicLong(System.nanoTime());
    private final Thread thread = Thread.ofVirtual().name("network-care").unstarted(this::run);
    /** The last logged error for each item that could not be repaired. */
    private final SortedMap<String, String> troubles = new TreeMap<>();
    /** The PID of the switch whose version is known to be in its database. */
    private String known = "";

    private NetworkCare(NetworkSettings settings) {
        this.settings = settings;
        this.switchProcess = settings.rundir().resolve("ovs-vswitchd.pid");
        this.guard = new Guard(settings);
    }

    /** Starts reconciling every two seconds. */
    public static NetworkCare start(NetworkSettings settings) {
        var care = new NetworkCare(settings);
        if (!settings.links().isEmpty() || settings.datapathType() == DatapathType.SYSTEM) {
            care.thread.start();
        }
        return care;
    }

    /** Polls faster for a while, because the switch is down and about to restart. Thread-safe. */
    public void hurry() {
        hurryUntil.set(System.nanoTime() + HURRY.toNanos());
        LockSupport.unpark(thread);
    }

    private void run() {
        while (!Thread.currentThread().isInterrupted()) {
            look();
            boolean hurried = hurryUntil.get() - System.nanoTime() > 0;
            LockSupport.parkNanos((hurried ? SOON : PERIOD).toNanos());
        }
    }

    private void look() {
        if (settings.datapathType() == DatapathType.SYSTEM) {
            for (ConntrackSysctl sysctl : ConntrackSysctl.values()) {
                ensure(sysctl.key(), () -> belowMinimum(sysctl), () -> sysctl.setToMinimum(ConntrackSysctl.ROOT));
            }
        }
        boolean made = false;
        for (NetworkLink link : settings.links()) {
            var own = new OwnInterface(link);
            if (own.exists()) {
                made = true;
                ensure(link.interfaceName(), own::trouble, own::correct);
            }
        }
        if (made) {
            ensure("ingress guard", () -> guard.loaded() ? "" : "was missing", guard::load);
            ensure("switch version", this::unknownVersion, this::noteVersion);
        }
    }

    /** A higher value is the operator's choice and stays. */
    private static String belowMinimum(ConntrackSysctl sysctl) throws IOException {
        long value = sysctl.read(ConntrackSysctl.ROOT);
        return value < sysctl.minimum() ? "was %d, below %d".formatted(value, sysctl.minimum()) : "";
    }

    private interface Trouble {
        String now() throws IOException, LinuxException;
    }

    private void ensure(String what, Trouble trouble, Task.Action correction) {
        String failure = "";
        try {
            String found = trouble.now();
            if (!found.isEmpty()) {
                correction.run();
                LOG.info("event=network-corrected {}: {}; repaired", what, found);
            }
        } catch (IOException | LinuxException e) {
            failure = String.valueOf(e.getMessage());
        }
        if (!failure.equals(Optional.ofNullable(troubles.put(what, failure)).orElse("")) && !failure.isEmpty()) {
            LOG.warn("event=network-not-corrected {}: {}", what, failure);
        }
    }

    private String process() throws IOException {
        return Files.exists(switchProcess) ? Files.readString(switchProcess).strip() : "";
    }

    /**
     * Checks the version in the database once per switch process. Debian's start script records it only when it also
     * starts the database.
     */
    private String unknownVersion() throws IOException, LinuxException {
        String now = process();
        if (now.isEmpty() || now.equals(known)) {
            return "";
        }
        try (var configuration = SwitchConfiguration.open(settings)) {
            if (new SwitchTasks(settings, configuration).version().done().isSo()) {
                known = now;
                return "";
            }
            return "was outdated in the database";
        }
    }

    private void noteVersion() throws IOException, LinuxException {
        try (var configuration = SwitchConfiguration.open(settings)) {
            new SwitchTasks(settings, configuration).version().action().run();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
