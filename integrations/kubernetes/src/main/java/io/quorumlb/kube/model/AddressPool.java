package io.quorumlb.kube.model;

import io.quorumlb.net.IpAddress;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** Named ranges from which Services get their addresses. */
public record AddressPool(String name, List<AddressRange> ranges) {
    /**
     * Parses {@code NAME=RANGE,...}.
     *
     * @throws IllegalArgumentException naming the invalid part
     */
    public static AddressPool parse(String text) {
        int equals = text.indexOf('=');
        if (equals < 1) {
            throw new IllegalArgumentException(
                    "'%s' has no name: write NAME=RANGE, for example lan=192.0.2.100-192.0.2.149".formatted(text));
        }
        List<AddressRange> ranges = Arrays.stream(text.substring(equals + 1).split(",", -1))
                .map(String::strip)
                .map(AddressRange::parse)
                .toList();
        for (AddressRange range : ranges) {
            if (!range.first().routable() || !range.last().routable()) {
                throw new IllegalArgumentException("%s is not routable: give unicast addresses".formatted(range));
            }
        }
        return new AddressPool(text.substring(0, equals), ranges);
    }

    /** Returns true if one of the ranges has the address. */
    public boolean contains(IpAddress address) {
        return ranges.stream().anyMatch(range -> range.contains(address));
    }

    @Override
    public String toString() {
        return name + "=" + ranges.stream().map(AddressRange::toString).collect(Collectors.joining(","));
    }
}
