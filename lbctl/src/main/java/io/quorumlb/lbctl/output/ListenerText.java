package io.quorumlb.lbctl.output;

import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Protocol;

/** Formats the address of a listener. */
public final class ListenerText {
    private ListenerText() {}

    /** Returns for example {@code tcp 10.99.0.10:80}. */
    public static String address(Listener listener) {
        String vip = listener.getVip().indexOf(':') < 0 ? listener.getVip() : "[" + listener.getVip() + "]";
        boolean all = listener.getProtocol() == Protocol.PROTOCOL_ANY || listener.getAllPorts();
        String last = listener.getPortLast() == 0 ? "" : "-" + listener.getPortLast();
        return "%s %s%s"
                .formatted(
                        EnumNames.lower(Protocol.class, listener.getProtocolValue()),
                        vip,
                        all ? "" : ":" + listener.getPort() + last);
    }
}
