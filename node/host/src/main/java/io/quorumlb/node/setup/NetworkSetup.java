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
 * Makes what a node needs of its machine's network, or takes it back. Each thing is looked at first and done only if it is not
 * so: who was stopped half way goes on, and who has all changes nothing.
 */
public final class NetworkSetup {
    private final NetworkSettings settings;
    private final PrintStream out;

    /**
     * Takes an order.
     *
     * @param out for what is done, a line each
     */
    public NetworkSetup(NetworkSettings settings, PrintStream out) {
        this.settings = settings;
        this.out = out;
    }

    /**
     * Says what is there and what is to do, and changes nothing.
     *
     * @return how much is to do
     * @throws IOException if it could not be done, saying why and what helps
     */
    public int check() throws IOException {
        return with(configuration -> {
            requireNoClaims();
            int left = 0;
            for (Task task : tasks(configuration)) {
                boolean done = look(task);
                left += done ? 0 : 1;
                out.printf("  %s  %s%n", done ? "there" : "to do", task.sentence());
            }
            return left;
        });
    }

    /** What is asked of an interface that does not exist yet is not so. */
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
     * Makes what is not there.
     *
     * @return how much was done
     * @throws IOException if something cannot be done, saying why and what helps; what was done before stays
     */
    public int make() throws IOException {
        return with(configuration -> {
            requireNoClaims();
            return run(tasks(configuration));
        });
    }

    /**
     * Takes back what was made, and only that.
     *
     * @return how much was done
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
            String hint = e.notPermitted() ? "; it needs root (sudo), or in a container the capability NET_ADMIN" : "";
            throw new IOException(e.getMessage() + hint, e);
        }
    }

    /** What the switch has already, nobody else has: so this is asked each time. */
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
                    "this machine itself does not answer what comes in by %s"
                            .formatted(String.join(", ", settings.physical())),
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

    /** Returns what an earlier run has given the interface and the configuration has no more. */
    private static SortedSet<InterfacePrefix> outdated(SwitchConfiguration configuration, NetworkLink link)
            throws LinuxException {
        SortedSet<InterfacePrefix> outdated =
                new TreeSet<>(configuration.notes(link.interfaceName()).given());
        outdated.removeAll(link.addresses());
        outdated.retainAll(InterfaceAddresses.read(link.interfaceName()));
        return outdated;
    }
}
