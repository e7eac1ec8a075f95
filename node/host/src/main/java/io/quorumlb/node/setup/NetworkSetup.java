package io.quorumlb.node.setup;

import io.quorumlb.linux.InterfaceAddresses;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Offload;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.ovs.flow.DatapathType;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Creates or removes the host network that a node needs. Idempotent: each task runs only if its check fails, so an
 * interrupted run can be resumed and a repeated run changes nothing.
 */
public final class NetworkSetup {
    private final NetworkSettings settings;
    private final PrintStream out;

    /**
     * Creates a setup.
     *
     * @param out receives one line per task
     */
    public NetworkSetup(NetworkSettings settings, PrintStream out) {
        this.settings = settings;
        this.out = out;
    }

    /**
     * Prints the status of each task and changes nothing.
     *
     * @return the number of pending tasks
     * @throws IOException if the setup could not be applied; gives the cause and the remedy
     */
    public int check() throws IOException {
        return with(configuration -> {
            requireNoClaims();
            int left = 0;
            for (Task task : tasks(configuration)) {
                boolean done = look(task);
                left += done ? 0 : 1;
                out.printf("  %s  %s%n", done ? "ok   " : "to do", task.sentence());
            }
            return left;
        });
    }

    /** Checks a task. A task on an interface that does not exist yet counts as pending. */
    private static boolean look(Task task) throws IOException, LinuxException {
        try {
            return task.done().isSo();
        } catch (LinuxException e) {
            if (e.noInterface()) {
                return false;
            }
            throw e;
        }
    }

    /**
     * Runs the pending tasks.
     *
     * @return the number of tasks run
     * @throws IOException if a task fails; gives the cause and the remedy. Earlier tasks stay applied
     */
    public int make() throws IOException {
        return with(configuration -> {
            requireNoClaims();
            return run(tasks(configuration));
        });
    }

    /**
     * Reverts the changes that setup made, and no others.
     *
     * @return the number of tasks run
     * @throws IOException as for {@link #make}
     */
    public int undo() throws IOException {
        return with(configuration -> run(new UndoTasks(settings, configuration).all()));
    }

    private int run(List<Task> tasks) throws IOException, LinuxException {
        int done = 0;
        for (Task task : tasks) {
            if (!look(task)) {
                task.action().run();
                out.println("  done   " + task.sentence());
                done++;
            }
        }
        return done;
    }

    private interface Work {
        int with(SwitchConfiguration configuration) throws IOException, LinuxException;
    }

    private int with(Work work) throws IOException {
        try (var configuration = SwitchConfiguration.open(settings)) {
            return work.with(configuration);
        } catch (LinuxException e) {
            String hint =
                    e.notPermitted() ? "; this requires root (sudo), or the NET_ADMIN capability in a container" : "";
            throw new IOException(e.getMessage() + hint, e);
        }
    }

    /** Runs on every invocation. An interface that is already attached has no addresses or routes, so it passes. */
    private void requireNoClaims() throws IOException, LinuxException {
        List<String> problems =
                new Claims(Machine.read(), settings.control(), OperatorSession.address()).against(settings.links());
        if (!problems.isEmpty()) {
            throw new IOException("nothing was changed.\n  " + String.join("\n  ", problems));
        }
    }

    private List<Task> tasks(SwitchConfiguration configuration) {
        var inSwitch = new SwitchTasks(settings, configuration);
        var physical = new PhysicalTasks(settings, configuration);
        var guard = new Guard(settings);
        SortedSet<String> wanted = new TreeSet<>(settings.physical());
        settings.links().forEach(link -> wanted.add(link.interfaceName()));
        List<Task> tasks = new ArrayList<>(new UndoTasks(settings, configuration).ports(wanted));
        tasks.addAll(inSwitch.bridge());
        if (settings.datapathType() == DatapathType.SYSTEM) {
            tasks.add(new EarlyStart(settings, configuration).task());
        }
        if (settings.kernelListens()) {
            tasks.add(new Task(
                    "the host's network stack ignores frames from %s".formatted(String.join(", ", settings.physical())),
                    guard::loaded,
                    guard::load));
        }
        for (NetworkLink link : settings.links()) {
            tasks.addAll(inSwitch.ports(link));
            tasks.addAll(physical.of(link));
            tasks.add(own(configuration, link));
        }
        tasks.add(inSwitch.version());
        return tasks;
    }

    private static Task own(SwitchConfiguration configuration, NetworkLink link) {
        var own = new OwnInterface(link);
        String name = link.interfaceName();
        return new Task(
                "%s has %s"
                        .formatted(
                                name,
                                String.join(
                                        ", ",
                                        link.addresses().stream()
                                                .map(InterfacePrefix::toString)
                                                .toList())),
                () -> own.trouble().isEmpty() && outdated(configuration, link).isEmpty(),
                () -> {
                    SortedSet<InterfacePrefix> outdated = outdated(configuration, link);
                    PortNotes notes = configuration.notes(name).withGiven(own.missing());
                    configuration.note(
                            name,
                            Offload.TX_CHECKSUMS.on(name) ? notes.withOffloads(List.of(Offload.TX_CHECKSUMS)) : notes);
                    for (InterfacePrefix address : outdated) {
                        InterfaceAddresses.remove(name, address);
                    }
                    own.correct();
                });
    }

    /** Returns the addresses that an earlier run added and the configuration no longer lists. */
    private static SortedSet<InterfacePrefix> outdated(SwitchConfiguration configuration, NetworkLink link)
            throws LinuxException {
        SortedSet<InterfacePrefix> outdated =
                new TreeSet<>(configuration.notes(link.interfaceName()).given());
        outdated.removeAll(link.addresses());
        outdated.retainAll(InterfaceAddresses.read(link.interfaceName()));
        return outdated;
    }
}
