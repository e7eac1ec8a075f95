package io.quorumlb.node.setup;

import io.quorumlb.linux.network.Offload;
import io.quorumlb.linux.network.Route;
import io.quorumlb.linux.redirect.SharedInterface;
import io.quorumlb.net.InterfacePrefix;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The changes that setup made to a port, stored in the port's {@code external_ids}. Each is recorded before it is made,
 * so that undo reverts exactly these changes, even after a crash.
 *
 * @param entries the entries by key; only setup's keys
 */
record PortUndoRecord(SortedMap<String, String> entries) {
    static final PortUndoRecord NONE = new PortUndoRecord(new TreeMap<>());

    private static final String PREFIX = "quorumlb-";
    private static final String CREATED = PREFIX + "made";
    private static final String ADDED = PREFIX + "given-addresses";
    private static final String ADDRESSES = PREFIX + "had-addresses";
    private static final String ROUTES = PREFIX + "had-routes";
    private static final String OFFLOADS = PREFIX + "had-offloads";
    private static final String LINK_LOCAL = PREFIX + "had-link-local";
    private static final String DOWN = PREFIX + "was-down";
    private static final String SHARED = PREFIX + "shared";
    private static final String HOST_END = PREFIX + "host-end";
    private static final String INDEX = PREFIX + "ifindex";
    private static final String YES = "yes";

    PortUndoRecord {
        entries = Collections.unmodifiableSortedMap(new TreeMap<>(entries));
    }

    /** Returns setup's entries from a port's {@code external_ids}. */
    static PortUndoRecord of(SortedMap<String, String> all) {
        var ours = new TreeMap<>(all);
        ours.keySet().removeIf(key -> !key.startsWith(PREFIX));
        return new PortUndoRecord(ours);
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** Returns true if setup added the port to the bridge. */
    boolean created() {
        return entries.containsKey(CREATED);
    }

    PortUndoRecord withCreated() {
        return with(CREATED, YES);
    }

    /** Returns the addresses that setup added to the interface. */
    SortedSet<InterfacePrefix> addedAddresses() {
        return addresses(ADDED);
    }

    PortUndoRecord withAddedAddresses(Collection<InterfacePrefix> more) {
        return withAddresses(ADDED, more);
    }

    /** Returns the addresses that the interface had before. */
    SortedSet<InterfacePrefix> originalAddresses() {
        return addresses(ADDRESSES);
    }

    PortUndoRecord withOriginalAddresses(Collection<InterfacePrefix> more) {
        return withAddresses(ADDRESSES, more);
    }

    /** Returns the gateway routes that the interface had before. */
    List<Route> routes(String interfaceName) {
        return values(ROUTES, ",")
                .flatMap(text -> Route.parse(interfaceName, text).stream())
                .toList();
    }

    PortUndoRecord withRoutes(Collection<Route> more) {
        return withValues(ROUTES, ",", more.stream().map(Route::text));
    }

    /** Returns the offloads that were on before. */
    List<Offload> offloads() {
        List<String> names = values(OFFLOADS, " ").toList();
        return Arrays.stream(Offload.values())
                .filter(offload -> names.contains(word(offload)))
                .toList();
    }

    PortUndoRecord withOffloads(Collection<Offload> more) {
        return withValues(OFFLOADS, " ", more.stream().map(PortUndoRecord::word));
    }

    private static String word(Offload offload) {
        return offload.name().toLowerCase(Locale.ROOT);
    }

    /** Returns true if the kernel generated link-local addresses for the interface before. */
    boolean linkLocal() {
        return entries.containsKey(LINK_LOCAL);
    }

    PortUndoRecord withLinkLocal() {
        return with(LINK_LOCAL, YES);
    }

    /** Returns true if the interface was down before. */
    boolean down() {
        return entries.containsKey(DOWN);
    }

    PortUndoRecord withDown() {
        return with(DOWN, YES);
    }

    /** Returns the shared interface that setup attached through this port; empty for any other port. */
    Optional<SharedInterface> shared(String port) {
        return Optional.ofNullable(entries.get(SHARED))
                .map(name -> new SharedInterface(name, entries.getOrDefault(HOST_END, ""), port));
    }

    /** Returns true if the port was added for the interface with this index, and not for an earlier one of that name. */
    boolean hasIndex(int index) {
        return Integer.toString(index).equals(entries.get(INDEX));
    }

    PortUndoRecord withIndex(int index) {
        return with(INDEX, Integer.toString(index));
    }

    PortUndoRecord withShared(SharedInterface device) {
        return with(SHARED, device.name()).with(HOST_END, device.hostEnd());
    }

    private SortedSet<InterfacePrefix> addresses(String key) {
        return values(key, " ").map(InterfacePrefix::parse).collect(Collectors.toCollection(TreeSet::new));
    }

    private PortUndoRecord withAddresses(String key, Collection<InterfacePrefix> more) {
        return withValues(key, " ", more.stream().map(InterfacePrefix::toString));
    }

    private Stream<String> values(String key, String separator) {
        return Arrays.stream(entries.getOrDefault(key, "").split(separator, -1)).filter(word -> !word.isEmpty());
    }

    /** Adds values and keeps the existing ones. */
    private PortUndoRecord withValues(String key, String separator, Stream<String> more) {
        String all = Stream.concat(values(key, separator), more).distinct().collect(Collectors.joining(separator));
        return all.isEmpty() ? this : with(key, all);
    }

    private PortUndoRecord with(String key, String value) {
        var more = new TreeMap<>(entries);
        more.put(key, value);
        return new PortUndoRecord(more);
    }
}
