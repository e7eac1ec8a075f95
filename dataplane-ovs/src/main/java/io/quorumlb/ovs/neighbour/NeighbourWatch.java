package io.quorumlb.ovs.neighbour;

import io.quorumlb.linux.Channel;
import io.quorumlb.linux.Channels;
import io.quorumlb.linux.KernelNeighbour;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.NeighbourChanges;
import io.quorumlb.linux.NeighbourTable;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.packet.NeighbourQuestion;
import io.quorumlb.ovs.packet.NeighbourSighting;
import io.quorumlb.ovs.packet.NeighbourSighting.Origin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Sends ARP requests and neighbour solicitations from the node's internal ports, and receives replies, unsolicited
 * announcements and kernel neighbour updates. Only recently requested addresses are reported, so unrelated traffic
 * costs a bounded number of reads and no memory. Thread-safe.
 */
public final class NeighbourWatch implements AutoCloseable {
    private static final Duration WAIT = Duration.ofMillis(200);
    /** Pause between rounds. Together with the frame limit per round, it bounds the cost of a flood. */
    private static final Duration PAUSE = Duration.ofMillis(5);

    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final int CHANGES_PER_ROUND_MAX = 256;
    private static final long CLOSE_SECONDS_MAX = 5;

    private final AskedAddresses asked = new AskedAddresses();
    private final AtomicLong unasked = new AtomicLong();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final SortedMap<String, InterfaceEar> ears = new TreeMap<>();
    private final Consumer<List<NeighbourSighting>> heard;
    private final Consumer<String> problems;
    private volatile boolean closed;

    private NeighbourWatch(
            Collection<String> interfaces, Consumer<List<NeighbourSighting>> heard, Consumer<String> problems) {
        this.heard = heard;
        this.problems = problems;
        interfaces.forEach(name -> ears.put(name, new InterfaceEar(name)));
    }

    /**
     * Starts the receiver thread.
     *
     * @param interfaces names of the node's internal ports; they need not exist yet
     * @param heard receives deduplicated updates, at most a few hundred at a time
     * @param problems receives each new error message once, and an empty string when the errors have cleared
     */
    public static NeighbourWatch start(
            Collection<String> interfaces, Consumer<List<NeighbourSighting>> heard, Consumer<String> problems) {
        var watch = new NeighbourWatch(interfaces, heard, problems);
        Thread.ofPlatform().name("neighbours").daemon().start(watch::run);
        return watch;
    }

    /** Sends the requests and returns those that could not be sent. */
    public List<NeighbourQuestion> ask(List<NeighbourQuestion> questions) {
        asked.add(questions);
        return questions.stream()
                .filter(question -> !Optional.ofNullable(ears.get(question.interfaceName()))
                        .map(ear -> ear.send(question))
                        .orElse(false))
                .toList();
    }

    /** Returns the number of frames and kernel updates about addresses that were not requested, since startup. */
    public long unasked() {
        return unasked.get();
    }

    private void run() {
        Optional<NeighbourChanges> changes = Optional.empty();
        String lastProblem = "";
        long nextOpen = System.nanoTime();
        try {
            while (!closed) {
                if (System.nanoTime() - nextOpen >= 0) {
                    changes = changes.or(this::subscribed);
                    String problem = openAll(changes);
                    if (!problem.equals(lastProblem)) {
                        problems.accept(problem);
                        lastProblem = problem;
                    }
                    nextOpen = System.nanoTime() + RETRY.toNanos();
                }
                changes = round(changes);
            }
        } finally {
            ears.values().forEach(InterfaceEar::close);
            changes.ifPresent(NeighbourWatch::quietly);
            ended.countDown();
        }
    }

    /** Opens all sockets and returns the combined error messages, or an empty string. */
    private String openAll(Optional<NeighbourChanges> changes) {
        List<String> failures = new ArrayList<>();
        for (InterfaceEar ear : ears.values()) {
            ear.open().ifPresent(failures::add);
        }
        if (changes.isEmpty()) {
            failures.add("cannot subscribe to kernel neighbour updates");
        }
        return String.join("; ", failures);
    }

    private Optional<NeighbourChanges> subscribed() {
        try {
            return Optional.of(NeighbourChanges.open());
        } catch (LinuxException _) {
            // The caller reports the failure and retries along with the interfaces.
            return Optional.empty();
        }
    }

    private Optional<NeighbourChanges> round(Optional<NeighbourChanges> changes) {
        var channels = new ArrayList<Channel>(changes.stream().toList());
        ears.values().forEach(ear -> channels.addAll(ear.channels()));
        Set<NeighbourSighting> sightings = new LinkedHashSet<>();
        Optional<NeighbourChanges> still = changes;
        try {
            Channels.await(channels, WAIT);
            if (changes.isPresent()) {
                read(changes.get(), sightings);
            }
        } catch (LinuxException _) {
            // Reopened at the next retry.
            changes.ifPresent(NeighbourWatch::quietly);
            still = Optional.empty();
        }
        for (InterfaceEar ear : ears.values()) {
            ear.read(sighting -> note(sighting, sightings));
        }
        if (!sightings.isEmpty()) {
            heard.accept(List.copyOf(sightings));
        }
        pause();
        return still;
    }

    private static void pause() {
        try {
            Channels.await(List.of(), PAUSE);
        } catch (LinuxException e) {
            throw new IllegalStateException("poll without sockets failed", e);
        }
    }

    private void read(NeighbourChanges changes, Set<NeighbourSighting> sightings) throws LinuxException {
        for (int i = 0; i < CHANGES_PER_ROUND_MAX; i++) {
            Optional<NeighbourChanges.Changes> next = changes.read();
            if (next.isEmpty()) {
                return;
            }
            next.get().neighbours().forEach(neighbour -> note(neighbour, sightings));
            if (next.get().lost()) {
                NeighbourTable.read().forEach(neighbour -> note(neighbour, sightings));
            }
        }
    }

    private void note(KernelNeighbour neighbour, Set<NeighbourSighting> sightings) {
        for (InterfaceEar ear : ears.values()) {
            IpAddress address = neighbour.address();
            var mac = new MacAddress(neighbour.mac());
            if (ear.index() == neighbour.interfaceIndex() && neighbour.state().isUsable() && mac.isStation()) {
                note(new NeighbourSighting(ear.name(), address, mac, Origin.KERNEL), sightings);
            }
        }
    }

    private void note(NeighbourSighting sighting, Set<NeighbourSighting> sightings) {
        if (asked.contains(sighting.interfaceName(), sighting.address())) {
            sightings.add(sighting);
        } else {
            unasked.incrementAndGet();
        }
    }

    private static void quietly(NeighbourChanges changes) {
        try {
            changes.close();
        } catch (LinuxException _) {
            // A failed close cannot be handled.
        }
    }

    /** Stops the receiver and waits for its thread to end. */
    @Override
    public void close() {
        closed = true;
        try {
            var _ = ended.await(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
