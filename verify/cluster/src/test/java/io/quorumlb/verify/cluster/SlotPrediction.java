package io.quorumlb.verify.cluster;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.hash.SlotFormula;
import io.quorumlb.ovs.hash.Tuple;

/** Computes a packet's slot with the slot function that the lab had when the tests started. */
final class SlotPrediction {
    static final int TCP = Tuple.TCP;
    static final int UDP = Tuple.UDP;

    private static final SlotFunction FUNCTION = NodeApi.slotFunction();

    private SlotPrediction() {}

    /** Returns the slot, 0..M-1, of a connection from the client's address and port to the pool's HTTP listener. */
    static int slot(LabPool pool, String client, int sourcePort) {
        return slot(pool, TCP, client, sourcePort, LabPool.VIP_PORT);
    }

    /** Returns the slot, 0..M-1, of a packet to a port of the pool's VIP. */
    static int slot(LabPool pool, int protocol, String client, int sourcePort, int port) {
        var tuple = new Tuple(IpAddress.parse(client), IpAddress.parse(pool.vip()), protocol, sourcePort, port);
        return SlotFormula.slot(FUNCTION, HashFields.FIVE_TUPLE, tuple, pool.id(), LabPool.SLOTS);
    }
}
