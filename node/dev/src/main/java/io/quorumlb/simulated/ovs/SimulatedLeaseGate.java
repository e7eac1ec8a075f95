package io.quorumlb.simulated.ovs;

import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The kernel's {@linkplain LeaseUpdate lease gate}. It depends neither on the switch nor on the controller. */
final class SimulatedLeaseGate {
    private record Clock(long nonce, Duration length, long endsAt) {}

    private final Map<String, SwitchPort> ports;
    private final LongSupplier nanos;
    private final List<Clock> clocks = new ArrayList<>();
    private LeaseUpdate.Grants granted = new LeaseUpdate.Grants(0, List.of());

    SimulatedLeaseGate(Map<String, SwitchPort> ports, LongSupplier nanos) {
        this.ports = ports;
        this.nanos = nanos;
    }

    void write(LeaseUpdate update) {
        long now = nanos.getAsLong();
        clocks.removeIf(clock -> clock.endsAt <= now);
        switch (update) {
            case LeaseUpdate.Clocks(long nonce, var lengths) ->
                lengths.forEach(length -> clocks.add(new Clock(nonce, length, now + length.toNanos())));
            case LeaseUpdate.Grants grants -> granted = grants;
        }
    }

    /**
     * Returns the final verdict for a packet that the flows may have sent to the gate.
     *
     * @param flows receives the packet if the gate returns it
     */
    Verdict follow(Verdict verdict, Function<Packet, Verdict> flows) {
        SwitchPort gate = ports.get(LeaseUpdate.SWITCH_PORT);
        if (gate == null
                || !(verdict instanceof Verdict.Sent sent)
                || sent.departures().getLast().port() != gate.number()) {
            return verdict;
        }
        List<Verdict.Departure> departures = new ArrayList<>(sent.departures());
        Packet packet = departures.removeLast().packet();
        for (LeaseUpdate.Grant grant : granted.grants()) {
            SwitchPort exit = ports.get(grant.port());
            if (exit != null && grant.tag().value() == packet.get(Field.ETH_SRC) && isRunning(grant)) {
                departures.add(new Verdict.Departure(
                        exit.number(), packet.with(Field.ETH_SRC, grant.source().value())));
                return new Verdict.Sent(departures, sent.path());
            }
        }
        List<FlowKey> path = new ArrayList<>(sent.path());
        path.addAll(flows.apply(packet.with(Field.IN_PORT, gate.number())).path());
        return new Verdict.Dropped(PipelineTable.INGRESS.id(), Verdict.Cause.FLOW, path);
    }

    List<MacAddress> passingTags() {
        return granted.grants().stream()
                .filter(this::isRunning)
                .map(LeaseUpdate.Grant::tag)
                .toList();
    }

    private boolean isRunning(LeaseUpdate.Grant grant) {
        return clocks.stream()
                .anyMatch(clock -> clock.nonce == granted.nonce()
                        && clock.length.equals(grant.length())
                        && nanos.getAsLong() < clock.endsAt);
    }
}
