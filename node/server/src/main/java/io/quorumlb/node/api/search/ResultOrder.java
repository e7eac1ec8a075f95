package io.quorumlb.node.api.search;

import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.proto.v1.SearchPage;
import io.quorumlb.proto.v1.TrafficStats;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/** The sort keys of one kind of search result, and the selection of a page. */
final class ResultOrder<T> {
    /** Compares the digits at the end of a name as a number, so that be2 precedes be10. */
    static final Comparator<String> NAMES = ResultOrder::compareNames;

    private static final int LIMIT_DEFAULT = 25;
    private static final int LIMIT_MAX = 500;

    private final Comparator<T> byName;
    private final SortedMap<String, Key<T>> keys = new TreeMap<>();

    private record Key<T>(Predicate<T> present, Comparator<T> order) {}

    /**
     * A page of results.
     *
     * @param offset the position of the first
     */
    record Page<T>(List<T> results, int offset) {}

    /**
     * Creates the keys for the name and the traffic.
     *
     * @param byName also breaks all ties
     */
    ResultOrder(Comparator<T> byName, Function<T, TrafficStats> traffic) {
        this.byName = byName;
        keys.put("name", new Key<>(_ -> true, byName));
        addFigure("connections", traffic, TrafficStats::hasOpenConnections, TrafficStats::getOpenConnections);
        addFigure(
                "new_connections",
                traffic,
                TrafficStats::hasNewConnectionsPerSecond,
                TrafficStats::getNewConnectionsPerSecond);
        addFigure(
                "received_bits",
                traffic,
                TrafficStats::hasReceivedBitsPerSecond,
                TrafficStats::getReceivedBitsPerSecond);
        addFigure(
                "returned_bits",
                traffic,
                TrafficStats::hasReturnedBitsPerSecond,
                TrafficStats::getReturnedBitsPerSecond);
    }

    private void addFigure(
            String key,
            Function<T, TrafficStats> traffic,
            Predicate<TrafficStats> present,
            ToDoubleFunction<TrafficStats> value) {
        keys.put(
                key,
                new Key<>(
                        result -> present.test(traffic.apply(result)),
                        Comparator.comparingDouble(result -> value.applyAsDouble(traffic.apply(result)))));
    }

    /** Adds a key. */
    ResultOrder<T> with(String key, Comparator<T> order) {
        keys.put(key, new Key<>(_ -> true, order));
        return this;
    }

    /**
     * Sorts the results and returns the requested page.
     *
     * @throws io.grpc.StatusRuntimeException with INVALID_ARGUMENT for an unknown key or a limit out of range
     */
    Page<T> page(List<T> results, SearchPage page) {
        int limit = limit("page.limit", page.getLimit());
        Key<T> key = keys.get(page.getOrderBy().isEmpty() ? "state" : page.getOrderBy());
        if (key == null) {
            throw ApiErrors.invalid(
                    "page.order_by", "page.order_by is not a sort key: use one of " + String.join(", ", keys.keySet()));
        }
        Comparator<T> order = Comparator.<T, Boolean>comparing(
                        result -> !key.present().test(result))
                .thenComparing(page.getDescending() ? key.order().reversed() : key.order())
                .thenComparing(byName);
        int offset = Integer.toUnsignedLong(page.getOffset()) < results.size()
                ? page.getOffset()
                : Math.max(0, results.size() - 1) / limit * limit;
        return new Page<>(
                results.stream().sorted(order).skip(offset).limit(limit).toList(), offset);
    }

    /** Returns the requested number of results, or the default for 0. */
    static int limit(String field, int requested) {
        if (Integer.toUnsignedLong(requested) > LIMIT_MAX) {
            throw ApiErrors.outOfRange(
                    field, Integer.toUnsignedString(requested), "0.." + LIMIT_MAX, "; 0 means " + LIMIT_DEFAULT);
        }
        return requested == 0 ? LIMIT_DEFAULT : requested;
    }

    private static int compareNames(String one, String other) {
        int byStem = String.CASE_INSENSITIVE_ORDER.compare(stem(one), stem(other));
        int byDigits = Integer.compare(one.length(), other.length());
        return byStem != 0 ? byStem : byDigits != 0 ? byDigits : one.compareTo(other);
    }

    private static String stem(String name) {
        int end = name.length();
        while (end > 0 && Character.isDigit(name.charAt(end - 1))) {
            end--;
        }
        return name.substring(0, end);
    }
}
