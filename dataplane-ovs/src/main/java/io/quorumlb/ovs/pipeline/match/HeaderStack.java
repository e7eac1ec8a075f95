package io.quorumlb.ovs.pipeline.match;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import java.util.List;

/** Actions that keep a packet's addresses and ports on the switch's stack. They change no register. */
public final class HeaderStack {
    private HeaderStack() {}

    /** Returns the actions that save the addresses and ports. The stack outlives a recirculation. */
    public static List<Action> push(IpFamily family, Protocol transport) {
        return headers(family, transport).stream().<Action>map(Action.Push::new).toList();
    }

    /** Undoes {@link #push} and every translation since. */
    public static List<Action> pop(IpFamily family, Protocol transport) {
        return headers(family, transport).reversed().stream()
                .<Action>map(Action.Pop::new)
                .toList();
    }

    /** Returns the actions that exchange the source and the destination. */
    public static List<Action> reverse(IpFamily family, Protocol transport) {
        return new ActionList()
                .then(push(family, transport))
                .then(new Action.Pop(Headers.sourcePort(transport)), new Action.Pop(Headers.destinationPort(transport)))
                .then(new Action.Pop(Headers.source(family)), new Action.Pop(Headers.destination(family)))
                .actions();
    }

    private static List<Field> headers(IpFamily family, Protocol transport) {
        return List.of(
                Headers.source(family),
                Headers.destination(family),
                Headers.sourcePort(transport),
                Headers.destinationPort(transport));
    }
}
