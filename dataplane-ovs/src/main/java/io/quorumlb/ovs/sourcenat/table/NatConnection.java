package io.quorumlb.ovs.sourcenat.table;

import io.quorumlb.ovs.hash.Tuple;

/**
 * Both conntrack entries of a source NAT connection.
 *
 * @param reply from the member to the source address and port
 */
public record NatConnection(ClientSide client, Tuple reply) {
    public NatConnection with(ClientSide other) {
        return new NatConnection(other, reply);
    }

    /** Returns true if the other has the same ports and member. */
    public boolean hasTuplesOf(NatConnection other) {
        return client.request().equals(other.client.request()) && reply.equals(other.reply);
    }
}
