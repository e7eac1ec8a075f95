package io.quorumlb.ovs.pipeline.match;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import java.util.List;

/** Reverses a packet, so that conntrack takes it for one of the opposite direction. */
public final class Reversal {
    private Reversal() {}

    /**
     * Returns the actions that swap addresses and ports. They clear the conntrack state and overwrite {@code xxreg2}.
     */
    public static List<Action> of(IpFamily family, Protocol transport) {
        Field source = Headers.source(family);
        Field destination = Headers.destination(family);
        Field sourcePort = Headers.sourcePort(transport);
        Field destinationPort = Headers.destinationPort(transport);
        return List.of(
                new Action.ConntrackClear(),
                new Action.Move(source, Field.XXREG2),
                new Action.Move(destination, source),
                new Action.Move(Field.XXREG2, 0, destination, 0, destination.bits()),
                new Action.Move(sourcePort, Field.XXREG2),
                new Action.Move(destinationPort, sourcePort),
                new Action.Move(Field.XXREG2, 0, destinationPort, 0, destinationPort.bits()));
    }
}
