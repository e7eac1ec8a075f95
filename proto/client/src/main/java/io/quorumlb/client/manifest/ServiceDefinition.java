package io.quorumlb.client.manifest;

import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.InvalidServiceException;
import io.quorumlb.service.ServiceTemplate;
import java.util.List;

/**
 * A service as {@code lbctl service create} or a manifest's {@code services} describes it. {@link ServiceTemplate}
 * holds the defaults.
 *
 * @param listener the service's name, its labels and the listener's settings, without protocol and pool
 * @param protocols one protocol, or TCP and UDP; empty means TCP
 * @param pool the pool's settings, without name and labels
 * @param members each with an address or a host name; name, port and segment are optional
 */
public record ServiceDefinition(Listener listener, List<Protocol> protocols, Pool pool, List<Member> members) {
    /** Ends the name of the second listener of a service for TCP and UDP. */
    public static final String UDP_SUFFIX = "-udp";

    /** Sorts the protocols and removes duplicates. */
    public ServiceDefinition {
        protocols = protocols.isEmpty()
                ? List.of(Protocol.PROTOCOL_TCP)
                : protocols.stream().distinct().sorted().toList();
        members = List.copyOf(members);
    }

    /** Returns the member for {@code [NAME=]HOST[:PORT]}. {@link #expand} validates it. */
    public static Member member(String text) {
        return ServiceTemplate.member(text);
    }

    /**
     * Returns one pool, its members in the given order, and one listener per protocol. Host names remain for {@link
     * HostNames}.
     *
     * @throws ServiceException if a default cannot be derived, or the parts contradict each other
     */
    public Site expand() {
        try {
            return ServiceTemplate.of(listener, List.of(), protocols, pool, members)
                    .expand();
        } catch (InvalidServiceException e) {
            throw new ServiceException(e);
        }
    }
}
