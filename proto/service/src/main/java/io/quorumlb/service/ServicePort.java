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
 * @param target the members' port for a single port; 0 if it names none
 */
public record ServicePort(int first, int last, int target) {
    private static final int COUNT_MAX = 64;

    /** Creates an entry without a target. */
    public ServicePort(int first, int last) {
        this(first, last, 0);
    }

    /** Returns the port or range of a listener, without a target. */
    public static ServicePort of(Listener listener) {
        return new ServicePort(
                listener.getPort(), listener.getPortLast() == listener.getPort() ? 0 : listener.getPortLast());
    }

    /** Parses a list such as {@code 80,443:8443,8000-8100}, and sorts it. */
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

    /** Returns this entry with another target. */
    public ServicePort to(int port) {
        return new ServicePort(first, last, port);
    }

    private static ServicePort parse(String text) {
        String[] parts = text.split(":", 2);
        ServicePort port = parseRange(parts[0].strip());
        if (parts.length == 1) {
            return port;
        }
        String target = parts[1].strip();
        if (port.last() != 0) {
            throw new InvalidServiceException(
                    Part.PORTS,
                    "'%s': a range is not translated; remove its target, or list single ports".formatted(text));
        }
        if (!target.matches("[0-9]{1,5}")
                || Integer.parseInt(target) < 1
                || Integer.parseInt(target) > HostAndPort.PORT_MAX) {
            throw new InvalidServiceException(
                    Part.PORTS,
                    "'%s': the target must be one port in 1..%d; write for example 80:8080,443:8443"
                            .formatted(text, HostAndPort.PORT_MAX));
        }
        return port.to(Integer.parseInt(target));
    }

    private static ServicePort parseRange(String text) {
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
        return first + (last == 0 ? "" : "-" + last) + (target == 0 ? "" : ":" + target);
    }
}
