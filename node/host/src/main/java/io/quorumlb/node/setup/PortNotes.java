package io.quorumlb.node.setup;

import io.quorumlb.linux.Offload;
import io.quorumlb.linux.Route;
import io.quorumlb.net.InterfacePrefix;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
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
 * @param texts the entries by key; only setup's keys
 */
record PortNotes(SortedMap<String, String> texts) {
    static final PortNotes NONE = new PortNotes(new TreeMap<>());

    private static final String OURS = "quorumlb-";
    private static final String MADE = OURS + "made";
    private static final String GIVEN = OURS + "given-addresses";
    private static final String ADDRESSES = OURS + "had-addresses";
    private static final String ROUTES = OURS + "had-routes";
    private static final String OFFLOADS = OURS + "had-offloads";
    private static final String LINK_LOCAL = OURS + "had-link-local";
    private static final String DOWN = OURS + "was-down";
    private static final String YES = "yes";

    PortNotes {
        texts = Collections.unmodifiableSortedMap(new TreeMap<>(texts));
    }

    /** Returns setup's entries from a port's {@code external_ids}. */
    static PortNotes of(SortedMap<String, String> all) {
        var own = new TreeMap<>(all);
        own.keySet().removeIf(key -> !key.startsWith(OURS));
        return new PortNotes(own);
    }

    boolean none() {
        return texts.isEmpty();
    }

    /** Returns true if setup added the port to the bridge. */
    boolean made() {
        return texts.containsKey(MADE);
    }

    PortNotes withMade() {
        return with(MADE, YES);
    }

    /** Returns the addresses that setup added to the interface. */
    SortedSet<InterfacePrefix> given() {
        return addresses(GIVEN);
    }

    PortNotes withGiven(Collection<InterfacePrefix> more) {
        return withAddresses(GIVEN, more);
    }

    /** Returns the addresses that the interface had before. */
    SortedSet<InterfacePrefix> had() {
        return addresses(ADDRESSES);
    }

    PortNotes withHad(Collection<InterfacePrefix> more) {
        return withAddresses(ADDRESSES, more);
    }

    /** Returns the gateway routes that the interface had before. */
    List<Route> routes(String interfaceName) {
        return words(ROUTES, ",")
                .flatMap(text -> Route.parse(interfaceName, text).stream())
                .toList();
    }

    PortNotes withRoutes(Collection<Route> more) {
        return withWords(ROUTES, ",", more.stream().map(Route::text));
    }

    /** Returns the offloads that were on before. */
    List<Offload> offloads() {
        List<String> names = words(OFFLOADS, " ").toList();
        return Arrays.stream(Offload.values())
                .filter(offload -> names.contains(word(offload)))
                .toList();
    }

    PortNotes withOffloads(Collection<Offload> more) {
        return withWords(OFFLOADS, " ", more.stream().map(PortNotes::word));
    }

    private static String word(Offload offload) {
        return offload.name().toLowerCase(Locale.ROOT);
    }

    /** Returns true if the kernel generated link-local addresses for the interface before. */
    boolean linkLocal() {
        return texts.containsKey(LINK_LOCAL);
    }

    PortNotes withLinkLocal() {
        return with(LINK_LOCAL, YES);
    }

    /** Returns true if the interface was down before. */
    boolean down() {
        return texts.containsKey(DOWN);
    }

    PortNotes withDown() {
        return with(DOWN, YES);
    }

    private SortedSet<InterfacePrefix> addresses(String key) {
        return words(key, " ").map(InterfacePrefix::parse).collect(Collectors.toCollection(TreeSet::new));
    }

    private PortNotes withAddresses(String key, Collection<InterfacePrefix> more) {
        return withWords(key, " ", more.stream().map(InterfacePrefix::toString));
    }

    private Stream<String> words(String key, String gap) {
        return Arrays.stream(texts.getOrDefault(key, "").split(gap, -1)).filter(word -> !word.isEmpty());
    }

    /** Adds values and keeps the existing ones. */
    private PortNotes withWords(String key, String gap, Stream<String> more) {
        String all = Stream.concat(words(key, gap), more).distinct().collect(Collectors.joining(gap));
        return all.isEmpty() ? this : with(key, all);
    }

    private PortNotes with(String key, String value) {
        var more = new TreeMap<>(texts);
        more.put(key, value);
        return new PortNotes(more);
    }
}
