package io.quorumlb.client.manifest;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.service.InlineLists;
import java.util.List;
import java.util.Map;

/** The keys of a service: those of a listener and a pool in one mapping. A new field of either needs no code here. */
final class ServiceKeys {
    static final String SERVICES = "services";
    static final String MEMBERS = "members";
    static final String PROTOCOL = "protocol";
    static final String PORTS = "ports";
    static final String SEGMENT = "segment";
    static final String CHECK_PORTS = "checkPorts";

    /** The keys that set no single field. */
    static final List<String> OWN = List.of(MEMBERS, PORTS, PROTOCOL, SEGMENT, CHECK_PORTS);

    static final List<ManifestKey> LISTENER = keys(Listener.getDescriptor(), "pool", "protocol", "port_pool");
    static final List<ManifestKey> POOL = keys(
            Pool.getDescriptor(),
            "name",
            "labels",
            "follow",
            "port",
            "override",
            "monitor_untried",
            "upgrade",
            "service",
            "port_pool",
            "further_ports");
    static final List<ManifestKey> MEMBER = keys(Member.getDescriptor(), "pool", "ceiling", "discovery");

    /** The fields that also take a list of networks, with the suffix of the prefix list that it defines. */
    static final Map<FieldDescriptor, String> FILTERS = Map.of(
            Listener.getDescriptor().findFieldByNumber(Listener.ALLOW_LIST_FIELD_NUMBER), InlineLists.ALLOW_SUFFIX,
            Listener.getDescriptor().findFieldByNumber(Listener.DENY_LIST_FIELD_NUMBER), InlineLists.DENY_SUFFIX);

    /** The keys whose meaning or default differs from the long form, by key or by full field name. */
    static final Map<String, String> DESCRIPTIONS = Map.ofEntries(
            Map.entry(
                    SERVICES,
                    "Each service defines a listener, a pool and its members, with the defaults of 'lbctl service create'."),
            Map.entry(
                    "quorumlb.v1.Listener.name",
                    "Required. The name of the pool and the listener. With tcp,udp the second listener is NAME-udp. Further ports get NAME.PORT."),
            Map.entry(
                    "quorumlb.v1.Listener.vip",
                    "ADDRESS:PORT, ADDRESS:FIRST-LAST, a list such as ADDRESS:80,443, or ADDRESS:all. A port may name its target on the members, as in ADDRESS:80:8080,443:8443. Required unless the load balancer supplies the address."),
            Map.entry(PORTS, "Up to 64 ports and ranges, such as [80, '443:8443'], if vip has none."),
            Map.entry(
                    CHECK_PORTS,
                    "Whether each of several TCP ports is checked. Default: true for a new service; an existing one keeps its setting."),
            Map.entry(PROTOCOL, "tcp, udp, tcp,udp or any. Default: tcp."),
            Map.entry(
                    MEMBERS,
                    "Each is [NAME=]HOST[:PORT], or an object with a member's keys. Required unless dns is set; may be []."),
            Map.entry(SEGMENT, "The segment of the members that name none. Default: as for a member."),
            Map.entry("quorumlb.v1.Listener.labels", "The labels of the listener, the pool and every member."),
            Map.entry(
                    "quorumlb.v1.Listener.allow_list",
                    "The name of a prefix list, or a list of networks, which defines the prefix list NAME-allow."),
            Map.entry(
                    "quorumlb.v1.Listener.deny_list",
                    "The name of a prefix list, or a list of networks, which defines the prefix list NAME-deny."),
            Map.entry("quorumlb.v1.Pool.forwarding", "The forwarding mode. Default: source-nat."),
            Map.entry(
                    "quorumlb.v1.Pool.on_failure",
                    "What a failed health check does to established connections. Default: drain; reset for a single primary."),
            Map.entry(
                    "quorumlb.v1.Pool.monitor",
                    "The health check. Its type defaults to udp with a payload, dns with dnsName, http with any HTTP key, and"
                            + " otherwise tcp. A service for UDP alone must imply a type or give a port."),
            Map.entry("quorumlb.v1.Member.name", "Default: the host, followed by _PORT if the host occurs twice."),
            Map.entry(
                    "quorumlb.v1.Member.address",
                    "Required. HOST[:PORT], where HOST is an address, a node's ID or a name that the client resolves. The port defaults to"
                            + " the VIP port's target, to memberPort, or else to the VIP's."));

    private ServiceKeys() {}

    private static List<ManifestKey> keys(Descriptor message, String... excluded) {
        return ManifestKey.of(message).stream()
                .filter(key -> !List.of("id", "revision").contains(key.field().getName())
                        && !List.of(excluded).contains(key.field().getName()))
                .toList();
    }
}
