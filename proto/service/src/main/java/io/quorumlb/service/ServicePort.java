package io.quorumlb.service;

import io.quorumlb.net.HostAndPort;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.service.InvalidServiceException.Part;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * One entry in a service's list of ports.
 *
 * @param last the end of a range; 0 for a single port
 */
public record ServicePort(int first, int last) {
    private static final int COUNT_MAX = 64;

    /** Returns the port or range of a listener. */
    public static ServicePort of(Listener listener) {
        return new ServicePort(
                listener.getPort(), listener.getPortLast() == listener.getPort() ? 0 : listener.getPortLast());
    }

    /** Parses a list such as {@code 80,443,8000-8100}, and sorts it. */
    static List<ServicePort> parseList(String text) {
        String[] items = text.split(",", COUNT_MAX + 1);
        if (items.length > COUNT_MAX) {
            throw new InvalidServiceException(
                    Part.PORTS, "a service has at most %d ports; use a range such as 8000-8100".formatted(COUNT_MAX));
        }
        List<ServicePort> ports = Stream.of(items)
                .map(item -> parse(item.strip()))
                .sorted(Comparator.comparingInt(ServicePort::first))
                .toList();
        for (int index = 1; index < ports.size(); index++) {
            ServicePort previous = ports.get(index - 1);
            if (ports.get(index).first() <= Math.max(previous.first(), previous.last())) {
                throw new InvalidServiceException(
                        Part.PORTS, "ports %s and %s overlap; remove one".formatted(previous, ports.get(index)));
            }
        }
        return ports;
    }

    private static ServicePort parse(String text) {
        if (text.matches("[0-9]{1,5}(-[0-9]{1,5})?")) {
            String[] ends = text.split("-", 2);
            int first = Integer.parseInt(ends[0]);
            int last = Integer.parseInt(ends[ends.length - 1]);
            if (first >= 1 && first <= last && last <= HostAndPort.PORT_MAX) {
                return new ServicePort(first, last == first ? 0 : last);
            }
        }
        throw new InvalidServiceException(
                Part.PORTS,
                "'%s' is not a port or an ascending range in 1..%d; write for example 80,443,8000-8100"
                        .formatted(text, HostAndPort.PORT_MAX));
    }

    @Override
    public String toString() {
        return last == 0 ? Integer.toString(first) : first + "-" + last;
    }
}
