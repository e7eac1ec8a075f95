package io.quorumlb.linux.redirect;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.network.InterfaceAddresses;
import io.quorumlb.linux.network.NetworkDevice;
import io.quorumlb.linux.redirect.TrafficControl.Installed;
import io.quorumlb.linux.redirect.U32Filter.Chain;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * An interface that the host shares with the switch: tc filters redirect the frames for chosen addresses, and the
 * other nodes' copies of connections, into a veth pair, and pass the switch's frames back. The interface keeps its
 * addresses, routes and offloads. Only filters that this class added are ever deleted, and never the qdisc.
 * Thread-safe; every change is idempotent.
 *
 * @param name the host's interface
 * @param hostEnd the veth end to which the filters redirect
 * @param switchEnd the veth end that is a port of the bridge
 */
public record SharedInterface(String name, String hostEnd, String switchEnd) {
    private static final String CLSACT = "clsact";
    private static final String KERNEL_DATAPATH = "openvswitch";
    /** A hash table can outlive its chain with its filters, which the dump shows only once the chain is back. */
    private static final int PASSES = 2;

    private static final Duration BUSY_PAUSE = Duration.ofMillis(20);
    private static final int BUSY_ATTEMPTS = 100;
    private static final ReentrantLock CHANGING = new ReentrantLock();
    /** Cleared once the kernel has turned out to lack cls_bpf. Priority-tagged frames then stay with the host. */
    private static final AtomicBoolean GUARD_SUPPORTED = new AtomicBoolean(true);

    /**
     * The filters as read from the kernel.
     *
     * @param addresses the addresses whose frames reach the switch, which for IPv6 requires the solicited-node
     *     group too; none while there is a problem
     * @param exact false if further filters or multicast groups of ours exist, or cheaper filters are possible
     * @param problem the reason why the filters do not connect the interface with the switch; empty if they do
     */
    public record Redirects(SortedSet<IpAddress> addresses, boolean exact, String problem) {
        public Redirects {
            addresses = Collections.unmodifiableSortedSet(new TreeSet<>(addresses));
        }
    }

    /** Returns the reason why the interface cannot be shared, with the remedy; empty if it can. */
    public Optional<String> obstacle() throws LinuxException {
        NetworkDevice device = NetworkDevice.read(name);
        Optional<NetworkDevice> master = device.findMaster();
        if (device.mac().isEmpty()) {
            return Optional.of("%s is not an Ethernet interface; use one that supports ARP".formatted(name));
        }
        if (device.masterKind().equals(KERNEL_DATAPATH)) {
            return Optional.of(
                    "%s is a port of Open vSwitch; share the interface that has the host's address".formatted(name));
        }
        if (master.isPresent() && !device.masterKind().equals("vrf")) {
            return Optional.of("%s is a port of %s %s; share %s instead"
                    .formatted(
                            name,
                            master.get().kind(),
                            master.get().name(),
                            master.get().name()));
        }
        if (device.rewritesMac()) {
            return Optional.of(("%s is a bond in mode balance-tlb or balance-alb, which rewrites MAC addresses;"
                            + " use mode active-backup or 802.3ad")
                    .formatted(name));
        }
        if (new TrafficControl(device)
                .qdisc()
                .filter(kind -> !kind.equals(CLSACT))
                .isPresent()) {
            return Optional.of(("%s has the 'ingress' qdisc, which has no egress hook. Move its filters to a clsact"
                            + " qdisc: tc qdisc del dev %s ingress; tc qdisc add dev %s clsact")
                    .formatted(name, name, name));
        }
        return Optional.empty();
    }

    /** Returns the veth pair. */
    public VethPair veth() {
        return new VethPair(name, hostEnd, switchEnd);
    }

    /** Creates or repairs the veth pair, while no filters are being read or changed. */
    public void repairVeth() throws LinuxException {
        CHANGING.lock();
        try {
            veth().repair();
        } finally {
            CHANGING.unlock();
        }
    }

    /** Reads the filters back. */
    public Redirects read() throws LinuxException {
        return readFilters().redirects();
    }

    /** Reads the filters back, in the form that {@link #update} needs. */
    public AddressFilters readFilters() throws LinuxException {
        CHANGING.lock();
        try {
            Optional<NetworkDevice> device = NetworkDevice.find(name);
            if (device.isEmpty()) {
                return broken("interface %s is missing".formatted(name));
            }
            if (!veth().exists()) {
                return broken(veth().drift());
            }
            return read(device.get(), NetworkDevice.read(hostEnd));
        } finally {
            CHANGING.unlock();
        }
    }

    private AddressFilters read(NetworkDevice device, NetworkDevice end) throws LinuxException {
        if (!end.up()) {
            return broken("%s is down".formatted(hostEnd));
        }
        var onPort = new TrafficControl(NetworkDevice.read(switchEnd));
        RedirectRules rules = rules(device, end, onPort);
        TrafficControl.Filters all = new TrafficControl(device).filters();
        List<U32Filter> found = filters(own(all));
        Set<U32Filter> present = new HashSet<>(found);
        if (!present.containsAll(rules.base())
                || !filters(new TrafficControl(end).filters().own()).equals(rules.fromSwitch())) {
            return broken(obstacle()
                    .orElse("the tc filters between %s and %s are missing or altered".formatted(name, hostEnd)));
        }
        SortedSet<IpAddress> addresses = addresses(found);
        addresses.removeIf(address -> !present.containsAll(rules.of(address))
                && !present.containsAll(rules.throughPair().of(address)));
        Set<IpAddress> joined = MulticastGroups.joined(name);
        addresses.removeIf(address -> address instanceof Ipv6Address ipv6 && !joined.contains(group(ipv6)));
        boolean guarded = all.guards().contains(RedirectRules.VLAN_GUARD);
        Set<U32Filter> desired = desired(rules, addresses, guarded);
        boolean exact = (guarded || !GUARD_SUPPORTED.get())
                && found.size() == desired.size()
                && present.containsAll(desired)
                && Set.copyOf(filters(onPort.filters().own())).equals(Set.copyOf(rules.fromPort()))
                && !MulticastGroups.hasOtherOwn(name, groups(addresses));
        return new AddressFilters(new Redirects(addresses, exact, ""), own(all), DeliveryFilters.senders(all.own()));
    }

    private static AddressFilters broken(String problem) {
        return new AddressFilters(new Redirects(new TreeSet<>(), false, problem), List.of(), new TreeSet<>());
    }

    /**
     * Does the work of {@link #redirect} and {@link #readFilters} for the addresses that differ, without listing the
     * filters of the others. Its changes cause no {@code NetworkChanges}.
     *
     * @param known the last read, which this call updates
     * @return false if the caller must discard {@code known} and use those two methods; also after an exception
     */
    public boolean update(AddressFilters known, Collection<IpAddress> addresses) throws LinuxException {
        if (!known.redirects().exact()) {
            return false;
        }
        CHANGING.lock();
        try {
            SortedSet<IpAddress> safe = new TreeSet<>(addresses);
            safe.removeAll(InterfaceAddresses.readAll());
            SortedSet<Ipv6Address> groupsBefore = groups(known.redirects().addresses());
            NetworkDevice device = NetworkDevice.read(name);
            RedirectRules rules =
                    rules(device, NetworkDevice.read(hostEnd), new TrafficControl(NetworkDevice.read(switchEnd)));
            if (!known.change(new TrafficControl(device), rules, safe)) {
                return false;
            }
            SortedSet<Ipv6Address> groups = groups(safe);
            if (groups.equals(groupsBefore)) {
                return true;
            }
            MulticastGroups.setOwn(name, groups);
            return MulticastGroups.joined(name).containsAll(groups);
        } finally {
            CHANGING.unlock();
        }
    }

    /**
     * Redirects exactly these addresses, and joins the solicited-node groups of the IPv6 ones. An address that any
     * interface of the host has is left out, because its filter would cut the host off.
     */
    public void redirect(Collection<IpAddress> addresses) throws LinuxException {
        CHANGING.lock();
        try {
            SortedSet<IpAddress> safe = new TreeSet<>(addresses);
            safe.removeAll(InterfaceAddresses.readAll());
            NetworkDevice device = NetworkDevice.read(name);
            NetworkDevice end = NetworkDevice.read(hostEnd);
            var onPort = new TrafficControl(NetworkDevice.read(switchEnd));
            RedirectRules rules = rules(device, end, onPort);
            var onEnd = new TrafficControl(end);
            ensureQdisc(onEnd);
            var _ = converge(onEnd, onEnd.filters().own(), new LinkedHashSet<>(rules.fromSwitch()));
            var control = new TrafficControl(device);
            ensureQdisc(control);
            boolean guarded = control.addGuard(RedirectRules.VLAN_GUARD);
            GUARD_SUPPORTED.set(guarded);
            for (int pass = 0; pass < PASSES; pass++) {
                if (!converge(control, own(device), desired(rules, safe, guarded))) {
                    break;
                }
            }
            MulticastGroups.setOwn(name, groups(safe));
            if (rules.kernelPort().isPresent()) {
                ensureQdisc(onPort);
            }
            var _ = converge(onPort, onPort.filters().own(), new LinkedHashSet<>(rules.fromPort()));
        } finally {
            CHANGING.unlock();
        }
    }

    /** Passes the balanced packets of exactly these nodes to the host, even if their destination is redirected. */
    public void deliverFrom(Collection<MacAddress> senders) throws LinuxException {
        CHANGING.lock();
        try {
            NetworkDevice device = NetworkDevice.read(name);
            ensureQdisc(new TrafficControl(device));
            DeliveryFilters.set(device, senders);
        } finally {
            CHANGING.unlock();
        }
    }

    /** Repairs the filters for the addresses that have any. */
    public void repairFilters() throws LinuxException {
        CHANGING.lock();
        try {
            redirect(addresses(filters(own(NetworkDevice.read(name)))));
        } finally {
            CHANGING.unlock();
        }
    }

    /** Open vSwitch adds the 'ingress' qdisc to a port with policing. */
    private static RedirectRules rules(NetworkDevice device, NetworkDevice end, TrafficControl onPort)
            throws LinuxException {
        boolean direct = onPort.device().masterKind().equals(KERNEL_DATAPATH)
                && onPort.qdisc().orElse(CLSACT).equals(CLSACT);
        return new RedirectRules(
                device.requireMac(),
                device.index(),
                end,
                direct ? OptionalInt.of(onPort.device().index()) : OptionalInt.empty());
    }

    private static void ensureQdisc(TrafficControl control) throws LinuxException {
        Optional<String> kind = control.qdisc();
        if (kind.isEmpty()) {
            control.addClsact();
        } else if (!kind.get().equals(CLSACT)) {
            throw new LinuxException(
                    "adding the clsact qdisc beside the '%s' qdisc of %s"
                            .formatted(kind.get(), control.device().name()),
                    Errno.EEXIST);
        }
    }

    /**
     * Applies the difference, deletions first. An address's filter whose action changes stays until its successor exists,
     * so no frame is lost. Returns true if it added a jump to a hash table.
     */
    private static boolean converge(TrafficControl control, List<Installed> installed, Set<U32Filter> desired)
            throws LinuxException {
        Set<U32Filter> missing = new LinkedHashSet<>(desired);
        List<Installed> obsolete = new ArrayList<>();
        for (Installed found : installed) {
            if (!missing.remove(found.filter())) {
                obsolete.add(found);
            }
        }
        Map<U32Filter, U32Filter> successors = new HashMap<>();
        missing.stream()
                .filter(filter -> filter.table() != 0)
                .forEach(filter -> successors.put(filter.selector(), filter));
        for (Installed found : obsolete) {
            U32Filter successor = successors.remove(found.filter().selector());
            if (successor != null) {
                control.add(successor);
                missing.remove(successor);
            }
            control.delete(found.filter().chain(), found.handle());
        }
        boolean jumps = false;
        for (U32Filter filter : missing) {
            if (filter.jump().isPresent()) {
                control.addTable(filter.chain(), filter.jump().get().table());
                jumps = true;
            }
            control.add(filter);
        }
        return jumps;
    }

    /** Deletes the veth pair, our filters and our multicast groups. The qdisc stays: other programs may use it. */
    public void remove() throws LinuxException {
        CHANGING.lock();
        try {
            removeFilters();
            veth().delete();
        } finally {
            CHANGING.unlock();
        }
    }

    /** Deletes our filters and multicast groups from the interface, if it exists. */
    public void removeFilters() throws LinuxException {
        CHANGING.lock();
        try {
            Optional<NetworkDevice> device = NetworkDevice.find(name);
            if (device.isPresent()) {
                DeliveryFilters.set(device.get(), List.of());
                removeFilters(new TrafficControl(device.get()));
                MulticastGroups.setOwn(name, new TreeSet<>());
            }
        } finally {
            CHANGING.unlock();
        }
    }

    private static void removeFilters(TrafficControl control) throws LinuxException {
        List<Installed> own = own(control.device());
        var _ = converge(control, own, Set.of());
        Set<Chain> used = new LinkedHashSet<>();
        own.forEach(found -> used.add(found.filter().chain()));
        for (RedirectRules.Table table : RedirectRules.Table.values()) {
            if (used.contains(table.chain)) {
                deleteTable(control, table);
            }
        }
        control.filters().foreign().forEach(used::remove);
        for (Chain chain : used) {
            control.delete(chain, 0);
        }
        for (Chain chain : control.filters().guards()) {
            control.deleteGuard(chain);
        }
    }

    /** The kernel releases a deleted jump's reference to its table after an RCU grace period. */
    private static void deleteTable(TrafficControl control, RedirectRules.Table table) throws LinuxException {
        for (int attempt = 0; attempt < BUSY_ATTEMPTS; attempt++) {
            try {
                control.delete(table.chain, table.id << U32Filter.TABLE_SHIFT);
                return;
            } catch (LinuxException e) {
                if (e.errno() != Errno.EBUSY) {
                    throw e;
                }
                LockSupport.parkNanos(BUSY_PAUSE.toNanos());
            }
        }
        // The table is empty and unreachable, and a later setup reuses it.
    }

    /** Returns true if the interface exists and has a filter of ours. */
    public boolean hasFilters() throws LinuxException {
        Optional<NetworkDevice> device = NetworkDevice.find(name);
        return device.isPresent() && !own(device.get()).isEmpty();
    }

    private static List<Installed> own(NetworkDevice device) throws LinuxException {
        return own(new TrafficControl(device).filters());
    }

    /** The kernel lists a u32 filter under both hooks if another program uses its preference in the other one. */
    private static List<Installed> own(TrafficControl.Filters all) {
        return all.own().stream()
                .filter(found -> RedirectRules.CHAINS.contains(found.filter().chain()))
                .toList();
    }

    private static List<U32Filter> filters(List<Installed> installed) {
        return installed.stream().map(Installed::filter).toList();
    }

    private static SortedSet<IpAddress> addresses(List<U32Filter> filters) {
        SortedSet<IpAddress> addresses = new TreeSet<>();
        filters.forEach(filter -> RedirectRules.address(filter).ifPresent(addresses::add));
        return addresses;
    }

    private static Set<U32Filter> desired(RedirectRules rules, SortedSet<IpAddress> addresses, boolean guarded) {
        Set<U32Filter> desired = new LinkedHashSet<>(rules.base());
        desired.add(rules.bypassProbe());
        rules.peerTunnel().ifPresent(desired::add);
        desired.addAll(guarded ? rules.priorityTagged() : List.of());
        addresses.forEach(address -> desired.addAll(rules.of(address)));
        return desired;
    }

    /** Returns the solicited-node groups of the IPv6 addresses (RFC 4291, 2.7.1). */
    private static SortedSet<Ipv6Address> groups(SortedSet<IpAddress> addresses) {
        SortedSet<Ipv6Address> groups = new TreeSet<>();
        for (IpAddress address : addresses) {
            if (address instanceof Ipv6Address ipv6) {
                groups.add(group(ipv6));
            }
        }
        return groups;
    }

    private static Ipv6Address group(Ipv6Address address) {
        return new Ipv6Address(0xff02L << 48, 0x1_ff00_0000L | (address.low() & 0xff_ffff));
    }
}
