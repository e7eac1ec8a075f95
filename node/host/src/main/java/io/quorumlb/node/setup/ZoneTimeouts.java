package io.quorumlb.node.setup;

import io.quorumlb.ovs.flow.ConntrackTimeouts;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.ovsdb.ZonePolicyEditor;
import io.quorumlb.ovs.ovsdb.ZonePolicyEditor.Policy;
import io.quorumlb.ovs.unixctl.ControlSocket;
import io.quorumlb.ovs.unixctl.UnixControl;
import io.quorumlb.ovs.unixctl.UnixControlException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the timeout policy of the zones of the connection table and of source NAT on the userspace datapath. Thread-safe.
 *
 * <p>An entry keeps the policy with which it was created, and falls back to the defaults once no zone has that policy.
 * Each policy is therefore also given to a spare zone, which keeps it after a change.
 */
final class ZoneTimeouts {
    private static final Logger LOG = LoggerFactory.getLogger(ZoneTimeouts.class);
    /** Short, because a change of the flows can wait for it. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final Duration AUDIT_PERIOD = Duration.ofSeconds(30);
    private static final Duration RETRY_PERIOD = Duration.ofSeconds(1);

    private final NetworkSettings settings;
    private final ConntrackZones zones;
    private final Supplier<ConntrackTimeouts> required;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile Optional<Attempt> last = Optional.empty();

    /** A policy, and the control socket that identifies the switch process which needs it. */
    private record Goal(SortedMap<String, Integer> policy, Path control) {}

    private record Attempt(Goal goal, long nanos, Optional<String> error) {
        boolean isRecent() {
            return System.nanoTime() - nanos < (error.isEmpty() ? AUDIT_PERIOD : RETRY_PERIOD).toNanos();
        }
    }

    ZoneTimeouts(NetworkSettings settings, ConntrackZones zones, Supplier<ConntrackTimeouts> required) {
        this.settings = settings;
        this.zones = zones;
        this.required = required;
    }

    /** Applies the policy if it or the switch process has changed since the last attempt; otherwise returns at once. */
    void update() {
        goal().filter(goal -> lastAttempt(goal).isEmpty()).ifPresent(this::attempt);
    }

    /** Like {@link #update}, but also retries after an error and compares with the switch periodically. */
    void audit() {
        goal().ifPresent(this::attempt);
    }

    /** Returns the error of the last attempt. */
    Optional<String> error() {
        return last.flatMap(Attempt::error);
    }

    private Optional<Attempt> lastAttempt(Goal goal) {
        return last.filter(attempt -> attempt.goal().equals(goal));
    }

    /** A starting controller requires nothing until it has read its log, which must not remove the policy. */
    private Optional<Goal> goal() {
        ConntrackTimeouts timeouts = required.get();
        if (timeouts.equals(ConntrackTimeouts.NONE) && last.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    new Goal(timeouts.userspacePolicy(), ControlSocket.of(settings.rundir(), "ovs-vswitchd")));
        } catch (UnixControlException _) {
            // The node loop reports a switch that is not running.
            return Optional.empty();
        }
    }

    private void attempt(Goal goal) {
        lock.lock();
        try {
            if (lastAttempt(goal).filter(Attempt::isRecent).isPresent()) {
                return;
            }
            Optional<String> error = Optional.empty();
            try (var database = open(settings)) {
                reconcile(database, goal);
            } catch (UnixControlException _) {
                // The switch is still starting. This is no attempt, so that the first change of its flows makes one.
                return;
            } catch (IOException e) {
                error = Optional.of(String.valueOf(e.getMessage()));
                if (!error.equals(error())) {
                    LOG.warn("event=conntrack-timeouts-not-set idle connections may expire early: {}", error.get());
                }
            }
            last = Optional.of(new Attempt(goal, System.nanoTime(), error));
        } finally {
            lock.unlock();
        }
    }

    private void reconcile(ZonePolicyEditor database, Goal goal) throws IOException, UnixControlException {
        SortedMap<Integer, Policy> found = database.read();
        List<Integer> targets = new ArrayList<>(zones.connections(DatapathType.NETDEV));
        List<Integer> obsolete = own(found).stream()
                .filter(zone -> targets.contains(zone)
                        ? goal.policy().isEmpty()
                        : !zones.spare().contains(zone))
                .toList();
        if (!obsolete.isEmpty()) {
            database.remove(obsolete);
            LOG.info("event=conntrack-timeouts-set {} zones have the default timeouts again", obsolete.size());
        }
        if (goal.policy().isEmpty()) {
            return;
        }
        var desired = new Policy(goal.policy(), true);
        spare(found, desired).ifPresent(targets::add);
        List<Integer> foreign =
                targets.stream().filter(zone -> isForeign(found, zone)).toList();
        targets.removeAll(foreign);
        try (var control = UnixControl.open(goal.control(), TIMEOUT)) {
            List<Integer> inactive = withoutPolicy(control, targets);
            if (!inactive.isEmpty()) {
                // From 3.3, the switch ignores the first policy that it reads for a zone, also after a restart.
                database.set(inactive, new TreeMap<>());
            }
            if (!inactive.isEmpty() || !targets.stream().allMatch(zone -> desired.equals(found.get(zone)))) {
                database.set(targets, goal.policy());
                if (!withoutPolicy(control, targets).isEmpty()) {
                    throw new IOException("the switch did not apply the timeout policy " + goal.policy());
                }
                LOG.info("event=conntrack-timeouts-set {} zones have the policy {}", targets.size(), goal.policy());
            }
        }
        if (!foreign.isEmpty()) {
            throw new IOException("conntrack zones %s have another program's timeout policy, but the pools need %s"
                    .formatted(foreign, goal.policy()));
        }
    }

    /** Returns the spare zone that has the policy, or else a free one, or else one whose policy is given up. */
    private Optional<Integer> spare(SortedMap<Integer, Policy> found, Policy desired) {
        List<Integer> usable =
                zones.spare().stream().filter(zone -> !isForeign(found, zone)).toList();
        return usable.stream()
                .filter(zone -> desired.equals(found.get(zone)))
                .findFirst()
                .or(() ->
                        usable.stream().filter(zone -> !found.containsKey(zone)).findFirst())
                .or(() -> usable.isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                usable.get(Math.floorMod(desired.timeouts().hashCode(), usable.size()))));
    }

    /** Returns the zones in which the switch would create an entry without a policy, whatever its database says. */
    private List<Integer> withoutPolicy(UnixControl control, Collection<Integer> candidates)
            throws UnixControlException {
        List<Integer> inactive = new ArrayList<>();
        for (int zone : candidates) {
            String commit = "ct(commit,zone=%d)".formatted(zone);
            if (!control.call("ofproto/trace-packet-out", settings.bridge(), "udp", commit)
                    .contains("timeout=")) {
                inactive.add(zone);
            }
        }
        return inactive;
    }

    /** Returns the task that removes all policies that a node has set, or empty if there are none. */
    static Optional<SetupTask> undo(NetworkSettings settings) throws IOException {
        if (own(settings).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new SetupTask(
                "the conntrack timeout policies are removed",
                () -> own(settings).isEmpty(),
                () -> {
                    try (var database = open(settings)) {
                        database.remove(own(database.read()));
                    }
                }));
    }

    private static List<Integer> own(NetworkSettings settings) throws IOException {
        try (var database = open(settings)) {
            return own(database.read());
        }
    }

    private static List<Integer> own(SortedMap<Integer, Policy> found) {
        return found.keySet().stream().filter(zone -> !isForeign(found, zone)).toList();
    }

    private static boolean isForeign(SortedMap<Integer, Policy> found, int zone) {
        Policy policy = found.get(zone);
        return policy != null && !policy.own();
    }

    private static ZonePolicyEditor open(NetworkSettings settings) throws IOException {
        return ZonePolicyEditor.open(settings.rundir().resolve("db.sock"), settings.datapathType(), TIMEOUT);
    }
}
