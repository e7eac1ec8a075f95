package io.quorumlb.ovs.neighbour;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Pollable;
import io.quorumlb.linux.Poller;
import io.quorumlb.linux.neighbour.KernelNeighbour;
import io.quorumlb.linux.neighbour.NeighbourSubscription;
import io.quorumlb.linux.neighbour.NeighbourTable;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.packet.NeighbourRequest;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import io.quorumlb.ovs.packet.NeighbourUpdate.Origin;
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
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Sends ARP requests and neighbour solicitations from the node's internal ports, and receives replies, unsolicited
 * announcements and kernel neighbour updates. Updates are reported only for recently requested addresses,
 * and moves for all. Unrelated traffic costs a bounded number of reads and bounded memory. Thread-safe.
 */
public final class NeighbourResolver implements AutoCloseable {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);
    /** The shortest time between two rounds. Together with the frame limit per round, it bounds the cost of a flood. */
    private static final Duration PAUSE = Duration.ofMillis(5);

    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final int CHANGES_PER_ROUND_MAX = 256;
    private static final long CLOSE_SECONDS_MAX = 5;

    private final RequestedAddresses requested = new RequestedAddresses();
    private final AtomicLong unsolicited = new AtomicLong();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final SortedMap<String, InterfaceSockets> sockets = new TreeMap<>();
    private final Consumer<List<NeighbourUpdate>> listener;
    private final Consumer<String> problems;
    private volatile boolean closed;
    private long nextRound = System.nanoTime();

    private NeighbourResolver(
            Collection<String> interfaces,
            Consumer<List<NeighbourUpdate>> listener,
            Consumer<NeighbourMove> moves,
            Consumer<String> problems) {
        this.listener = listener;
        this.problems = problems;
        interfaces.forEach(name -> sockets.put(name, new InterfaceSockets(name, moves)));
    }

    /**
     * Starts the receiver thread.
     *
     * @param interfaces names of the node's internal ports; they need not exist yet
     * @param listener receives deduplicated updates, at most a few hundred at a time
     * @param moves receives each new MAC address that a host announces; it must not block
     * @param problems receives each new error message once, and an empty string when the errors have cleared
     */
    public static NeighbourResolver start(
            Collection<String> interfaces,
            Consumer<List<NeighbourUpdate>> listener,
            Consumer<NeighbourMove> moves,
            Consumer<String> problems) {
        var watch = new NeighbourResolver(interfaces, listener, moves, problems);
        Thread.ofPlatform().name("neighbours").daemon().start(watch::run);
        return watch;
    }

    /** Sends the requests and returns those that could not be sent. */
    public List<NeighbourRequest> sendRequests(List<NeighbourRequest> requests) {
        requested.add(requests);
        return requests.stream()
                .filter(request -> !Optional.ofNullable(sockets.get(request.interfaceName()))
                        .map(socket -> socket.send(request))
                        .orElse(false))
                .toList();
    }

    /** Returns the number of frames and kernel updates about addresses that were not requested, since startup. */
    public long unsolicited() {
        return unsolicited.get();
    }

    private void run() {
        Optional<NeighbourSubscription> changes = Optional.empty();
        String lastProblem = "";
        long nextOpen = System.nanoTime();
        try {
            while (!closed) {
                if (System.nanoTime() - nextOpen >= 0) {
                    changes = changes.or(this::subscribe);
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
            sockets.values().forEach(InterfaceSockets::close);
            changes.ifPresent(NeighbourResolver::closeQuietly);
            ended.countDown();
        }
    }

    /** Opens all sockets and returns the combined error messages, or an empty string. */
    private String openAll(Optional<NeighbourSubscription> changes) {
        List<String> failures = new ArrayList<>();
        for (InterfaceSockets socket : sockets.values()) {
            int before = socket.index();
            socket.open().ifPresent(failures::add);
            if (socket.index() != before) {
                readKernelTable(socket);
            }
        }
        if (changes.isEmpty()) {
            failures.add("cannot subscribe to kernel neighbour updates");
        }
        return String.join("; ", failures);
    }

    private static void readKernelTable(InterfaceSockets socket) {
        try {
            Neighbours.read(socket.name()).forEach(socket::onKernelEntry);
        } catch (LinuxException _) {
            // The interface is gone. The kernel's later updates serve the same purpose.
        }
    }

    private Optional<NeighbourSubscription> subscribe() {
        try {
            return Optional.of(NeighbourSubscription.open());
        } catch (LinuxException _) {
            // The caller reports the failure and retries along with the interfaces.
            return Optional.empty();
        }
    }

    private Optional<NeighbourSubscription> round(Optional<NeighbourSubscription> changes) {
        var channels = new ArrayList<Pollable>(changes.stream().toList());
        sockets.values().forEach(socket -> channels.addAll(socket.channels()));
        Set<NeighbourUpdate> updates = new LinkedHashSet<>();
        Optional<NeighbourSubscription> subscription = changes;
        Predicate<Pollable> ready = _ -> true;
        try {
            ready = Poller.await(channels, POLL_TIMEOUT)::contains;
            awaitRound();
            if (changes.filter(ready).isPresent()) {
                read(changes.get(), updates);
            }
        } catch (LinuxException _) {
            // Reopened at the next retry.
            awaitRound();
            changes.ifPresent(NeighbourResolver::closeQuietly);
            subscription = Optional.empty();
        }
        for (InterfaceSockets socket : sockets.values()) {
            socket.read(ready, update -> collect(update, updates));
        }
        if (!updates.isEmpty()) {
            listener.accept(List.copyOf(updates));
        }
        nextRound = System.nanoTime() + PAUSE.toNanos();
        return subscription;
    }

    /** Waits only if the last round has just ended, so that a single frame wakes the thread once. */
    private void awaitRound() {
        LockSupport.parkNanos(nextRound - System.nanoTime());
    }

    private void read(NeighbourSubscription changes, Set<NeighbourUpdate> updates) throws LinuxException {
        for (int i = 0; i < CHANGES_PER_ROUND_MAX; i++) {
            Optional<NeighbourSubscription.Changes> next = changes.read();
            if (next.isEmpty()) {
                return;
            }
            next.get().neighbours().forEach(neighbour -> collect(neighbour, updates));
            if (next.get().lost()) {
                NeighbourTable.read().forEach(neighbour -> collect(neighbour, updates));
            }
        }
    }

    private void collect(KernelNeighbour neighbour, Set<NeighbourUpdate> updates) {
        for (InterfaceSockets socket : sockets.values()) {
            IpAddress address = neighbour.address();
            var mac = new MacAddress(neighbour.mac());
            if (socket.index() == neighbour.interfaceIndex()
                    && neighbour.state().isUsable()
                    && mac.isUnicast()) {
                socket.onKernelEntry(address, mac);
                collect(new NeighbourUpdate(socket.name(), address, mac, Origin.KERNEL), updates);
            }
        }
    }

    private void collect(NeighbourUpdate update, Set<NeighbourUpdate> updates) {
        if (requested.contains(update.interfaceName(), update.address())) {
            updates.add(update);
        } else {
            unsolicited.incrementAndGet();
        }
    }

    private static void closeQuietly(NeighbourSubscription changes) {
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
