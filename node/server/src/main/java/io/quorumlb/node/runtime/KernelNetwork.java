package io.quorumlb.node.runtime;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.network.NetworkChanges;
import io.quorumlb.linux.network.NetworkChanges.Part;
import io.quorumlb.linux.redirect.MulticastGroups;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.contest.ContestedSettings;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.network.state.SharedLinkView;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.setup.SharedLink;
import io.quorumlb.ovs.neighbour.Neighbours;
import io.quorumlb.ovs.packet.NeighbourEntry;
import io.quorumlb.ovs.packet.NeighbourFrame;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and updates the kernel's state for the node's interfaces: addresses, neighbours, multicast groups and the tc
 * filters of shared links. It reads only the parts for which the kernel has reported a change. Thread-safe.
 */
final class KernelNetwork implements Supplier<Optional<NetworkView>>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KernelNetwork.class);
    private static final int MAC_BYTES = 6;
    /** One line per address, ending with the interface name. Absent if the kernel has no IPv6. */
    private static final Path IPV6_ADDRESSES = Path.of("/proc/net/if_inet6");

    private final SortedSet<String> interfaces;
    private final SharedLinkFilters filters;
    private final LocalVipKeeper localVips;
    private final NetworkChanges changes;
    private final Runnable onGroupRejected;
    private final ConntrackHeadroom headroom = new ConntrackHeadroom();
    /** The permanent neighbour entries that this process wrote on shared interfaces. */
    private final Set<NeighbourKey> permanent = ConcurrentHashMap.newKeySet();

    private final Map<String, Set<Ipv6Address>> requestedGroups = new ConcurrentHashMap<>();

    private final AtomicReference<String> lastReadError = new AtomicReference<>("");
    private final AtomicReference<String> lastWriteError = new AtomicReference<>("");
    private final AtomicReference<String> lastWatchError = new AtomicReference<>("");
    private final AtomicReference<String> lastJoinError = new AtomicReference<>("");
    private NetworkView last = new NetworkView(new TreeMap<>(), new TreeMap<>());

    /**
     * Creates a reader.
     *
     * @param interfaces the node's interface names; the interfaces need not exist yet
     * @param shared the links among them that the host keeps
     * @param data the node's data directory; used only with shared links
     * @param onGroupRejected called when the kernel has no memory for another multicast group
     * @param contested counts the losses of tc filters
     */
    KernelNetwork(
            Collection<String> interfaces,
            List<SharedLink> shared,
            Path data,
            Runnable onGroupRejected,
            ContestedSettings contested) {
        this.onGroupRejected = onGroupRejected;
        this.localVips = new LocalVipKeeper(data);
        this.filters = new SharedLinkFilters(shared, localVips, this::onJoinError, contested);
        this.interfaces = Collections.unmodifiableSortedSet(new TreeSet<>(interfaces));
        List<String> followed = new ArrayList<>(interfaces);
        shared.forEach(link -> followed.addAll(List.of(link.hostEnd(), link.switchEnd())));
        Set<Part> parts = shared.isEmpty()
                ? Set.of(Part.ROUTES, Part.NEIGHBOURS)
                : Set.of(Part.ROUTES, Part.NEIGHBOURS, Part.FILTERS, Part.HOST_ADDRESSES);
        this.changes = new NetworkChanges(followed, parts, System::nanoTime);
    }

    /** Creates a reader for internal ports only. */
    KernelNetwork(Collection<String> interfaces) {
        this(interfaces, List.of(), Path.of(""), () -> {}, new ContestedSettings());
    }

    /** Returns the kernel's current state; empty if it cannot be read. Each distinct error is logged once. */
    @Override
    public synchronized Optional<NetworkView> get() {
        boolean complete = false;
        try {
            if (localVips.leaksArp()) {
                changes.mark(Part.HOST_ADDRESSES);
            }
            if (filters.bypassHasChanged()) {
                changes.mark(Part.FILTERS);
            }
            last = read(changes.take());
            complete = true;
            logReadState("");
            return Optional.of(last);
        } catch (IOException | LinuxException e) {
            logReadState(String.valueOf(e.getMessage()));
            return Optional.empty();
        } finally {
            if (!complete) {
                changes.mark(Part.INTERFACES);
            }
        }
    }

    private void logReadState(String problem) {
        logIfChanged(
                lastReadError,
                "reading interfaces and neighbours works again",
                "cannot read interfaces and neighbours",
                problem);
    }

    /** Returns the same object as before if nothing has changed. */
    private NetworkView read(Set<Part> changed) throws IOException, LinuxException {
        boolean crowded = headroom.read();
        if (changed.isEmpty() && crowded == last.conntrackCrowded()) {
            return last;
        }
        SortedMap<String, InterfaceAddress> found = last.interfaces();
        Set<String> existing = last.neighbours().keySet();
        if (changed.contains(Part.INTERFACES)) {
            found = new TreeMap<>();
            existing = new TreeSet<>();
            for (String name : interfaces) {
                Optional<NetworkInterface> link = link(name);
                if (link.isPresent()) {
                    existing.add(name);
                    Optional<InterfaceAddress> address = address(link.get());
                    if (address.isPresent()) {
                        found.put(name, address.get());
                    }
                }
            }
        }
        return new NetworkView(
                found,
                changed.contains(Part.NEIGHBOURS) ? neighbours(existing) : last.neighbours(),
                Optional.empty(),
                sharedLinks(changed),
                crowded,
                changed.contains(Part.ROUTES) ? HostRouteReader.read(interfaces) : last.hostRoutes());
    }

    private static SortedMap<String, SortedMap<IpAddress, MacAddress>> neighbours(Set<String> names)
            throws LinuxException {
        SortedMap<String, SortedMap<IpAddress, MacAddress>> neighbours = new TreeMap<>();
        for (String name : names) {
            neighbours.put(name, Neighbours.read(name));
        }
        return neighbours;
    }

    private SortedMap<String, SharedLinkView> sharedLinks(Set<Part> changed) throws LinuxException {
        if (changed.contains(Part.FILTERS)) {
            filters.forget();
        }
        return changed.contains(Part.FILTERS)
                        || changed.contains(Part.HOST_ADDRESSES)
                        || (changed.contains(Part.ROUTES) && localVips.hasVips())
                ? filters.read()
                : last.sharedLinks();
    }

    /** Returns how often all tc filters of a link were read. */
    long filterListings() {
        return filters.listings();
    }

    /**
     * Returns an interface with all its addresses; empty if it does not exist.
     *
     * <p>The JDK reads IPv6 addresses from procfs and silently omits them if it cannot open the file. Without the
     * check, a process that is out of file descriptors would conclude that the addresses are gone.
     */
    private static Optional<NetworkInterface> link(String name) throws IOException {
        Optional<NetworkInterface> link = Optional.ofNullable(NetworkInterface.getByName(name));
        if (link.isPresent()) {
            requireIpv6(link.get());
        }
        return link;
    }

    private static void requireIpv6(NetworkInterface link) throws IOException {
        if (link.inetAddresses().noneMatch(Inet6Address.class::isInstance) && Files.exists(IPV6_ADDRESSES)) {
            for (String line : Files.readAllLines(IPV6_ADDRESSES, StandardCharsets.US_ASCII)) {
                if (line.endsWith(" " + link.getName())) {
                    throw new IOException("cannot read the IPv6 addresses of %s".formatted(link.getName()));
                }
            }
        }
    }

    /**
     * Writes neighbour entries so that the kernel uses the same MAC addresses as the switch. Each distinct error is
     * logged once.
     */
    void updateNeighbours(List<NeighbourEntry> entries) {
        try {
            List<NeighbourEntry> renewed = new ArrayList<>();
            for (NeighbourEntry entry : entries) {
                if (entry.lifetime() == NeighbourEntry.Lifetime.RENEWED) {
                    renewed.add(entry);
                } else if (mayWrite(entry)) {
                    Neighbours.write(entry);
                }
            }
            if (!renewed.isEmpty()) {
                Neighbours.renew(renewed);
            }
            logIfChanged(
                    lastWriteError, "updating neighbour entries works again", "cannot update neighbour entries", "");
        } catch (LinuxException e) {
            logIfChanged(
                    lastWriteError,
                    "updating neighbour entries works again",
                    "cannot update neighbour entries",
                    String.valueOf(e.getMessage()));
        }
    }

    /** On a shared interface, a permanent entry that the host's administrator made is never replaced by a learned one. */
    private boolean mayWrite(NeighbourEntry entry) throws LinuxException {
        if (!filters.has(entry.interfaceName())) {
            return true;
        }
        var key = new NeighbourKey(entry.interfaceName(), entry.address());
        if (entry.lifetime() == NeighbourEntry.Lifetime.PERMANENT) {
            permanent.add(key);
            return true;
        }
        return permanent.remove(key) || !Neighbours.isPermanent(entry.interfaceName(), entry.address());
    }

    /** Sets the tc filters of a shared link. The next view reports an error. */
    void redirect(NodeEffect.RedirectAddresses desired) {
        try {
            filters.redirect(desired);
        } finally {
            // Neither a verified nor a failed change causes a notification. This part renews the links' views.
            changes.mark(Part.HOST_ADDRESSES);
        }
    }

    private Optional<InterfaceAddress> address(NetworkInterface link) throws SocketException, LinuxException {
        byte[] mac = link.getHardwareAddress();
        if (mac == null || mac.length != MAC_BYTES) {
            return Optional.empty();
        }
        var macAddress = new MacAddress(
                ByteBuffer.allocate(Long.BYTES).putShort((short) 0).put(mac).getLong(0));
        SortedSet<IpAddress> addresses = link.inetAddresses()
                .filter(address -> !address.isMulticastAddress())
                .map(KernelNetwork::address)
                .collect(Collectors.toCollection(TreeSet::new));
        return addresses.stream().anyMatch(IpAddress::routable)
                ? Optional.of(new InterfaceAddress(addresses, macAddress, memberships(link)))
                : Optional.empty();
    }

    /** An interface that was down has lost the addresses of its groups, but is still a member. */
    private SortedSet<Ipv6Address> memberships(NetworkInterface link) throws LinuxException {
        SortedSet<Ipv6Address> groups = groups(link);
        Set<Ipv6Address> requested = requestedGroups.getOrDefault(link.getName(), Set.of());
        if (!groups.containsAll(requested)) {
            Set<IpAddress> joined = MulticastGroups.joined(link.getName());
            requested.stream().filter(joined::contains).forEach(groups::add);
        }
        return groups;
    }

    /** Returns the interface's solicited-node multicast groups. Other groups belong to other programs. */
    private static SortedSet<Ipv6Address> groups(NetworkInterface link) {
        return link.inetAddresses()
                .filter(InetAddress::isMulticastAddress)
                .map(KernelNetwork::address)
                .filter(Ipv6Address.class::isInstance)
                .map(Ipv6Address.class::cast)
                .filter(group -> group.equals(NeighbourFrame.solicitedNode(group)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Joins exactly the given solicited-node groups and leaves the others. Each distinct error is logged once. */
    void join(NodeEffect.JoinGroups desired) {
        String name = desired.interfaceName();
        String problem = "";
        requestedGroups.put(name, desired.groups());
        try {
            SortedSet<Ipv6Address> present =
                    link(name).map(KernelNetwork::groups).orElseGet(TreeSet::new);
            // Leaving first makes room for the new groups.
            for (Ipv6Address group : present) {
                if (!desired.groups().contains(group)) {
                    MulticastGroups.leave(name, group);
                }
            }
            for (Ipv6Address group : desired.groups()) {
                if (!present.contains(group)) {
                    MulticastGroups.join(name, group);
                }
            }
        } catch (IOException e) {
            problem = name + ": " + e.getMessage();
        } catch (LinuxException e) {
            problem = name + ": " + e.getMessage();
            onJoinError(e);
        }
        // The notification of a new IPv6 address may follow its acknowledgement.
        changes.mark(Part.INTERFACES);
        logIfChanged(lastJoinError, "joining multicast groups works again", "cannot join multicast groups", problem);
    }

    private void onJoinError(LinuxException error) {
        if (error.outOfMemory()) {
            onGroupRejected.run();
        }
    }

    private static IpAddress address(InetAddress address) {
        ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
        return address instanceof Inet4Address
                ? new Ipv4Address(bytes.getInt())
                : new Ipv6Address(bytes.getLong(), bytes.getLong());
    }

    /** Logs a change in the error that prevents ARP/ND requests; empty means no error. */
    void logWatchState(String problem) {
        logIfChanged(lastWatchError, "sending ARP/ND requests works again", "cannot send ARP/ND requests", problem);
    }

    @Override
    public void close() {
        changes.close();
    }

    private static void logIfChanged(AtomicReference<String> last, String recovered, String failed, String problem) {
        String before = last.getAndSet(problem);
        if (problem.equals(before)) {
            return;
        }
        if (problem.isEmpty()) {
            LOG.info(recovered);
        } else {
            LOG.warn("{} problem=\"{}\"", failed, problem);
        }
    }
}
