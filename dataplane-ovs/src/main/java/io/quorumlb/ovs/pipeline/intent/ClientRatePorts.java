package io.quorumlb.ovs.pipeline.intent;

import io.quorumlb.net.ClientRateTag;
import io.quorumlb.ovs.flow.SwitchPort;
import java.util.Map;
import java.util.Optional;

/**
 * The OpenFlow ports of the veth pair on which nftables limits each client's connection rate.
 *
 * @param send the port to which the switch sends a connection's first packet
 * @param receive the port on which the packet returns
 */
public record ClientRatePorts(int send, int receive) {
    /** Returns the ports; empty unless the switch has both. */
    public static Optional<ClientRatePorts> in(Map<String, SwitchPort> ports) {
        SwitchPort send = ports.get(ClientRateTag.SEND_PORT);
        SwitchPort receive = ports.get(ClientRateTag.RETURN_PORT);
        return send == null || receive == null
                ? Optional.empty()
                : Optional.of(new ClientRatePorts(send.number(), receive.number()));
    }
}
