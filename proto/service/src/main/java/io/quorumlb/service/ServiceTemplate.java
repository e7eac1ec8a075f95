package io.quorumlb.service;

import io.quorumlb.net.HostAndPort;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.ServiceNames;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.OnFailure;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PoolOrBuilder;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.ServiceDefaults;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.InvalidServiceException.Part;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A service as {@code lbctl service create}, a manifest or the API describes it. This class holds the defaults of
 * all three.
 *
 * @param listener the service's name, its labels and the listener's settings, without protocol and pool
 * @param ports in ascending order, beginning with the listener's
 * @param protocols one protocol, or TCP and UDP; empty means TCP
 * @param pool the pool's settings, without name and labels
 * @param members each with an address or a host name; name, port and segment are optional
 */
public record ServiceTemplate(
        Listener listener, List<ServicePort> ports, List<Protocol> protocols, Pool pool, List<Member> members) {
    /** The size limit of a request, which an expanded service could never exceed and still be applied. */
    public static final int EXPANDED_BYTES_MAX = 4 << 20;

    private static final Pattern VIP_WITH_PORTS = Pattern.compile("([0-9]+\\.[0-9.]+|\\[[^\\]]+\\]):(.*)");
    private static final int MEMBERS_MAX = 65_536;
    private static final int LABELS_MAX = 16;
    private static final int TEXT_MAX = 63;

    /** Sorts the protocols and removes duplicates. */
    public ServiceTemplate {
        protocols = protocols.isEmpty()
                ? List.of(Protocol.PROTOCOL_TCP)
                : protocols.stream().distinct().sorted().toList();
        ports = List.copyOf(ports);
        members = List.copyOf(members);
    }

    /**
     * Returns a service whose ports are in one of three places: the list, the listener's fields, or the end of its VIP.
     *
     * @param ports ports and ranges, of which each entry may hold several with commas; or {@code all}
     * @throws InvalidServiceException if the ports are malformed, overlap, or are in two places
     */
    public static ServiceTemplate of(
            Listener listener, List<String> ports, List<Protocol> protocols, Pool pool, List<Member> members) {
        Matcher vip = VIP_WITH_PORTS.matcher(listener.getVip());
        boolean inVip = vip.matches();
        if (!inVip && ports.isEmpty()) {
            var port = new ServicePort(listener.getPort(), listener.getPortLast());
            return new ServiceTemplate(listener, List.of(port), protocols, pool, members);
        }
        String text = ports.isEmpty() ? vip.group(2) : String.join(",", ports);
        if ((inVip && !ports.isEmpty())
                || listener.getPort() != 0
                || listener.getPortLast() != 0
                || listener.getAllPorts()) {
            throw new InvalidServiceException(
                    Part.PORTS, "there are other ports besides '%s'; list all of them in one place".formatted(text));
        }
        boolean all = text.equals("all");
        List<ServicePort> parsed = all ? List.of(new ServicePort(0, 0)) : ServicePort.parseList(text);
        Listener first = listener.toBuilder()
                .setVip(inVip ? vip.group(1) : listener.getVip())
                .setAllPorts(all)
                .setPort(parsed.getFirst().first())
                .setPortLast(parsed.getFirst().last())
                .build();
        return new ServiceTemplate(first, parsed, protocols, pool, members);
    }

    /** Returns the service with portless members, if it has several ports and all its members have the given one. */
    public ServiceTemplate withoutMemberPort(int port) {
        return port == 0 || ports.size() == 1 || PoolPorts.commonPort(members) != port
                ? this
                : new ServiceTemplate(
                        listener,
                        ports,
                        protocols,
                        pool,
                        members.stream()
                                .map(member -> PoolPorts.withPort(member, 0))
                                .toList());
    }

    /** Returns the member for {@code [NAME=]HOST[:PORT]}. {@link #expand} validates it. */
    public static Member member(String text) {
        int equals = text.indexOf('=');
        return Member.newBuilder()
                .setName(text.substring(0, Math.max(0, equals)).strip())
                .setAddress(text.substring(equals + 1))
                .build();
    }

    /**
     * Returns one pool, its members in the given order, one listener per port and protocol, and the inline lists. Host names remain.
     *
     * @throws InvalidServiceException if a default cannot be derived, or the parts contradict each other
     */
    public Site expand() {
        checkCopiedValues();
        if (protocols.size() > 1 && protocols.contains(Protocol.PROTOCOL_ANY)) {
            throw new InvalidServiceException(Part.PROTOCOL, "any includes TCP and UDP; give either any or tcp,udp");
        }
        Optional<IpAddress> vip = vip();
        Pool expanded = expandPool(vip);
        Site.Builder site = Site.newBuilder().addPools(expanded).addAllMembers(expandMembers(vip));
        boolean untranslated = keepsDestinationPorts();
        for (ServicePort port : ports) {
            for (Protocol protocol : protocols) {
                site.addListeners(listener.toBuilder()
                        .setName(listener.getName()
                                + (port.equals(ports.getFirst()) ? "" : ServiceNames.PORT_SEPARATOR + port.to(0))
                                + (protocol == protocols.getFirst() ? "" : ServiceNames.UDP_SUFFIX))
                        .setVip(vip.map(IpAddress::toString).orElse(""))
                        .setProtocol(protocol)
                        .setPort(port.first())
                        .setPortLast(port.last())
                        .setMemberPort(memberPort(port, untranslated))
                        .setPool(listener.getName()));
            }
        }
        var declared = PoolPorts.of(
                expanded,
                site.getListenersList(),
                List.of(),
                site.getMembersList().stream().map(PoolPorts::port));
        CheckedPort.ambiguity(declared).ifPresent(message -> {
            throw new InvalidServiceException(Part.CHECKED_PORT, message);
        });
        return InlineLists.define(ServiceObjects.limitAffinityToUdp(site), listener.getName())
                .build();
    }

    private int memberPort(ServicePort port, boolean untranslated) {
        if (port.target() != 0) {
            return port.target();
        }
        return untranslated && port.last() == 0 ? port.first() : listener.getMemberPort();
    }

    /** Returns the values of an expansion that {@link ServiceContinuity} may replace. */
    public ServiceDefaults defaults(Site expanded) {
        var defaults = ServiceDefaults.newBuilder().addServices(listener.getName());
        expanded.getPrefixListsList().forEach(list -> defaults.addPrefixLists(list.getName()));
        if (members.stream().allMatch(member -> PoolPorts.port(member) == 0)) {
            expanded.getMembersList().forEach(member -> defaults.addPortlessMembers(ServiceObjects.name(member)));
        }
        return defaults.build();
    }

    /** As in HAProxy, a member without a port receives each connection on the port that the client chose. */
    private boolean keepsDestinationPorts() {
        if (ports.size() == 1 || listener.getMemberPort() != 0) {
            return false;
        }
        if (members.isEmpty()) {
            return !pool.hasDns()
                    || ports.stream()
                            .anyMatch(port -> port.last() == 0
                                    && pool.getDns().getPort() == (port.target() == 0 ? port.first() : port.target()));
        }
        List<Boolean> portless = members.stream()
                .map(member -> HostAndPort.parse(member.getAddress()).port() == 0)
                .toList();
        if (portless.contains(true) && portless.contains(false)) {
            int index = portless.indexOf(false);
            throw new InvalidServiceException(
                    index,
                    "'%s' has a port, unlike other members; omit all ports to keep each destination port, or give all to translate them"
                            .formatted(members.get(index).getAddress()));
        }
        return portless.getFirst();
    }

    /** Every member gets a copy of these values, so the cluster's limits must apply before the expansion. */
    private void checkCopiedValues() {
        checkLength(Part.NAME, listener.getName());
        if (members.size() > MEMBERS_MAX) {
            throw new InvalidServiceException(
                    MEMBERS_MAX,
                    "a service has at most %d members, got %d; split it".formatted(MEMBERS_MAX, members.size()));
        }
        if (listener.getLabelsCount() > LABELS_MAX) {
            throw new InvalidServiceException(
                    Part.LABELS,
                    "at most %d labels are allowed, got %d; remove some"
                            .formatted(LABELS_MAX, listener.getLabelsCount()));
        }
        listener.getLabelsMap().forEach((key, value) -> {
            checkLength(Part.LABELS, key);
            checkLength(Part.LABELS, value);
        });
        members.forEach(member -> checkLength(Part.NAME, member.getSegment()));
        long labels = Member.newBuilder()
                .putAllLabels(listener.getLabelsMap())
                .build()
                .getSerializedSize();
        if (labels * members.size() > EXPANDED_BYTES_MAX) {
            throw new InvalidServiceException(
                    Part.LABELS,
                    "the labels take %d bytes on each of %d members, but a request holds at most %d MiB; use fewer or shorter labels, or split the service"
                            .formatted(labels, members.size(), EXPANDED_BYTES_MAX >> 20));
        }
    }

    private static void checkLength(Part part, String text) {
        if (text.length() > TEXT_MAX) {
            throw new InvalidServiceException(
                    part,
                    "'%.20s...' has %d characters; shorten it to at most %d".formatted(text, text.length(), TEXT_MAX));
        }
    }

    /** Returns empty if the load balancer supplies the VIP. */
    private Optional<IpAddress> vip() {
        if (listener.getVip().isEmpty() && listener.getLoadBalancer().isEmpty()) {
            throw new InvalidServiceException(
                    Part.VIP, "missing; give the address and port, for example 192.0.2.50:80");
        }
        Optional<IpAddress> vip =
                Optional.of(listener.getVip()).filter(text -> !text.isEmpty()).map(ServiceTemplate::parseVip);
        // The members inherit this port, so the cluster would blame one of them.
        if (!matchesAllPorts() && (listener.getPort() < 1 || listener.getPort() > HostAndPort.PORT_MAX)) {
            throw new InvalidServiceException(
                    Part.VIP,
                    listener.getPort() == 0
                            ? "the port must be 1..%d; write for example %s"
                                    .formatted(
                                            HostAndPort.PORT_MAX,
                                            new HostAndPort(
                                                    vip.map(IpAddress::toString).orElse("192.0.2.50"), 80))
                            : "the port must be 1..%d, got '%s'"
                                    .formatted(HostAndPort.PORT_MAX, Integer.toUnsignedString(listener.getPort())));
        }
        return vip;
    }

    private static IpAddress parseVip(String text) {
        if (!text.equals(text.strip())) {
            throw new InvalidServiceException(Part.VIP, "'%s' begins or ends with a space; remove it".formatted(text));
        }
        try {
            HostAndPort vip = HostAndPort.parse(text);
            return vip.address()
                    .orElseThrow(() ->
                            new IllegalArgumentException("'%s' is a name; give an IP address".formatted(vip.host())));
        } catch (IllegalArgumentException e) {
            throw new InvalidServiceException(Part.VIP, String.valueOf(e.getMessage()));
        }
    }

    private boolean matchesAllPorts() {
        return listener.getAllPorts() || protocols.contains(Protocol.PROTOCOL_ANY);
    }

    private Pool expandPool(Optional<IpAddress> vip) {
        MonitorType type = monitorType()
                .orElseThrow(
                        () -> new InvalidServiceException(Part.MONITOR, "a UDP service has no default health check"));
        Pool.Builder expanded = pool.toBuilder()
                .setName(listener.getName())
                .putAllLabels(listener.getLabelsMap())
                .setMonitor(DefaultMonitor.fill(
                        pool.getMonitor().toBuilder().setType(type).build()));
        if (pool.getForwarding() == Forwarding.FORWARDING_UNSPECIFIED) {
            expanded.setForwarding(Forwarding.FORWARDING_SOURCE_NAT);
        }
        // An existing pool would keep its own value. That is right only for UDP, on which it has no effect.
        if (pool.getOnFailure() == OnFailure.ON_FAILURE_UNSPECIFIED
                && !protocols.equals(List.of(Protocol.PROTOCOL_UDP))) {
            expanded.setOnFailure(defaultOnFailure(pool));
        }
        if (pool.hasDns() && memberFamily(vip).equals(Optional.of(IpFamily.IPV6))) {
            expanded.getDnsBuilder().setIpv6(true);
        }
        return expanded.build();
    }

    /** Returns the effect of a failed health check if the pool sets none. */
    public static OnFailure defaultOnFailure(PoolOrBuilder pool) {
        return pool.getSinglePrimary() ? OnFailure.ON_FAILURE_RESET : OnFailure.ON_FAILURE_DRAIN;
    }

    /** Returns the given type, or the one that the other settings imply, or TCP; empty if TCP would be a guess. */
    public Optional<MonitorType> monitorType() {
        HealthMonitor given = pool.getMonitor();
        if (given.getType() != MonitorType.MONITOR_TYPE_UNSPECIFIED) {
            return Optional.of(given.getType());
        }
        if (!given.getPayload().isEmpty()) {
            return Optional.of(MonitorType.MONITOR_TYPE_UDP);
        }
        if (!given.getDnsName().isEmpty()) {
            return Optional.of(MonitorType.MONITOR_TYPE_DNS);
        }
        if (given.getMethodValue() != 0
                || given.getHeadersCount() > 0
                || !(given.getPath() + given.getExpectStatus() + given.getExpectBody() + given.getWeightHeader())
                        .isEmpty()) {
            return Optional.of(MonitorType.MONITOR_TYPE_HTTP);
        }
        return protocols.equals(List.of(Protocol.PROTOCOL_UDP)) && given.getPort() == 0
                ? Optional.empty()
                : Optional.of(MonitorType.MONITOR_TYPE_TCP);
    }

    /** A tunnel carries both address families. */
    private Optional<IpFamily> memberFamily(Optional<IpAddress> vip) {
        return vip.filter(_ -> pool.getForwarding() != Forwarding.FORWARDING_TUNNEL)
                .map(IpAddress::family);
    }

    /** Returns the port that receives the traffic, so that the health check covers it; or else the probed port, or 0. */
    public int defaultMemberPort() {
        if (ports.getFirst().target() != 0) {
            return ports.getFirst().target();
        }
        if (listener.getMemberPort() != 0) {
            return listener.getMemberPort();
        }
        return matchesAllPorts() ? pool.getMonitor().getPort() : listener.getPort();
    }

    /** Names each member after its host, and also after its port if the host occurs twice. */
    public static List<String> defaultNames(List<HostAndPort> endpoints) {
        Map<String, Long> uses =
                endpoints.stream().collect(Collectors.groupingBy(HostAndPort::host, Collectors.counting()));
        return endpoints.stream()
                .map(endpoint -> endpoint.objectName()
                        + (uses.getOrDefault(endpoint.host(), 0L) > 1 ? "_" + endpoint.port() : ""))
                .toList();
    }

    private List<Member> expandMembers(Optional<IpAddress> vip) {
        List<HostAndPort> endpoints = IntStream.range(0, members.size())
                .mapToObj(index -> endpoint(index, vip))
                .toList();
        List<String> defaultNames = defaultNames(endpoints);
        Set<String> addresses = new HashSet<>();
        Set<String> names = new HashSet<>();
        List<Member> expanded = new ArrayList<>();
        for (int index = 0; index < members.size(); index++) {
            Member given = members.get(index);
            String address = endpoints.get(index).toString();
            String name = given.getName().isEmpty() ? defaultNames.get(index) : given.getName();
            requireNew(addresses, address, index);
            requireNew(names, name, index);
            expanded.add(given.toBuilder()
                    .setName(name)
                    .setPool(listener.getName())
                    .setAddress(address)
                    .putAllLabels(listener.getLabelsMap())
                    .putAllLabels(given.getLabelsMap())
                    .build());
        }
        return expanded;
    }

    private static void requireNew(Set<String> seen, String value, int index) {
        if (!seen.add(value)) {
            throw new InvalidServiceException(index, "%s is given twice; remove one, or correct it".formatted(value));
        }
    }

    private HostAndPort endpoint(int index, Optional<IpAddress> vip) {
        String text = members.get(index).getAddress();
        if (text.isEmpty()) {
            throw new InvalidServiceException(index, "the address is missing; give for example 192.0.2.21:8080");
        }
        HostAndPort given;
        try {
            given = HostAndPort.parse(text);
        } catch (IllegalArgumentException e) {
            throw new InvalidServiceException(index, String.valueOf(e.getMessage()));
        }
        Optional<IpFamily> family = given.address().map(IpAddress::family);
        if (family.isPresent() && memberFamily(vip).isPresent() && !family.equals(memberFamily(vip))) {
            throw new InvalidServiceException(
                    index,
                    "%s and the VIP %s must have the same address family; create one service per family"
                            .formatted(given.host(), vip.orElseThrow()));
        }
        if (given.port() == 0 && defaultMemberPort() == 0) {
            throw new InvalidServiceException(
                    index,
                    "'%s' needs a port for its health check, as in %s"
                            .formatted(text, new HostAndPort(given.host(), 80)));
        }
        return given.port() == 0 ? new HostAndPort(given.host(), defaultMemberPort()) : given;
    }
}
