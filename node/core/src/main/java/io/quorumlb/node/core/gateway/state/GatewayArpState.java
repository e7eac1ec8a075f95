package io.quorumlb.node.core.gateway.state;

import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.OptionalInt;

/**
 * The progress of the advertisements for one gateway address or VIP.
 *
 * @param since the start of the sequence
 * @param sent the number of advertisements sent since
 * @param revision the VIP's ownership revision; 0 for a gateway address
 * @param mac the advertised MAC address
 * @param moved true if the address has come to this node; false if the sequence is a restart
 * @param slice the address's turn among very many that started together; empty if the budget paces the sequence
 */
public record GatewayArpState(
        MonotonicTime since, int sent, long revision, MacAddress mac, boolean moved, OptionalInt slice) {
    /** Returns the state after one more advertisement. */
    public GatewayArpState advanced() {
        return new GatewayArpState(since, sent + 1, revision, mac, moved, slice);
    }

    /** Returns the state as a part of a bulk. */
    public GatewayArpState inSlice(int turn) {
        return new GatewayArpState(since, sent, revision, mac, moved, OptionalInt.of(turn));
    }
}
