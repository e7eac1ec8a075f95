package io.quorumlb.simulated.ovs;

import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.pipeline.intent.ClientRatePorts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The veth pair of the rate limits per client. Like a simulated meter, it admits every packet.
 *
 * @param ports the switch's ports, by name
 * @param flows sends a packet through the flows
 */
record SimulatedRateLoop(Map<String, SwitchPort> ports, Function<Packet, Verdict> flows) {
    /** Returns true if the switch sends packets into the pair through this port. */
    static boolean startsAt(Map<String, SwitchPort> ports, int port) {
        return ClientRatePorts.in(ports).filter(loop -> loop.send() == port).isPresent();
    }

    /** Returns the final verdict for a packet that the flows may have sent to the pair, with both parts of its path. */
    Verdict follow(Packet original, Verdict verdict) {
        ClientRatePorts loop = ClientRatePorts.in(ports).orElse(null);
        if (loop == null || !(verdict instanceof Verdict.Sent sent)) {
            return verdict;
        }
        List<Verdict.Departure> departures = new ArrayList<>(sent.departures());
        Verdict.Departure last = departures.removeLast();
        if (last.port() != loop.send()) {
            return verdict;
        }
        Verdict returned = flows.apply(last.packet()
                .with(Field.IN_PORT, loop.receive())
                .with(Field.TCP_FLAGS, original.get(Field.TCP_FLAGS))
                .with(Field.TUN_ID, 0)
                .with(Field.TUN_SRC, 0)
                .with(Field.TUN_DST, 0));
        List<FlowKey> path = new ArrayList<>(sent.path());
        path.addAll(returned.path());
        return switch (returned) {
            case Verdict.Dropped(int table, Verdict.Cause cause, var _) -> new Verdict.Dropped(table, cause, path);
            case Verdict.Sent again -> {
                departures.addAll(again.departures());
                yield new Verdict.Sent(departures, path);
            }
        };
    }
}
