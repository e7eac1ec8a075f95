package io.quorumlb.consensus.model;

import io.quorumlb.net.Frontend;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Traffic;
import java.util.List;
import java.util.Optional;

/** Determines the requests that a listener's lease covers. */
public final class Frontends {
    private Frontends() {}

    /** Returns them; empty for a listener of all protocols, which no single-primary pool has. */
    public static Optional<Frontend> of(Model model, Listener listener) {
        return listener.traffic()
                .transport()
                .map(protocol -> new Frontend(
                        listener.vip(), protocol, listener.traffic().ports(), except(model, listener)));
    }

    /** Returns the ports of a listener that narrower listeners send to other single-primary pools. */
    public static List<PortRange> except(Model model, Listener listener) {
        PortRange ports = listener.traffic().ports();
        if (ports.first() == ports.last()) {
            return List.of();
        }
        return model.listenersOn(listener.vip()).stream()
                .filter(other -> other.poolId() != listener.poolId() && model.isSinglePrimary(other.poolId()))
                .map(Listener::traffic)
                .filter(other -> other.sharesProtocol(listener.traffic()) && ports.contains(other.ports()))
                .map(Traffic::ports)
                .toList();
    }
}
