package io.quorumlb.ovs.testbed;

import io.quorumlb.linux.nftables.ClientRateTable;
import io.quorumlb.linux.redirect.PlainVeth;
import io.quorumlb.net.ClientRateTag;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.pipeline.intent.ClientRatePorts;
import io.quorumlb.ovs.pipeline.intent.Links;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.testing.Namespace;
import java.util.Map;
import java.util.Optional;

/** Gives a test's switch the veth pair and the nftables table of the rate limits per client. */
public final class ClientRateLoop {
    private static final ClientRatePorts PORTS = new ClientRatePorts(71, 72);

    private ClientRateLoop() {}

    public static void attach(Namespace host, PrivateSwitch ovs) {
        var _ = host.call(() -> {
            new PlainVeth(ClientRateTag.SEND_PORT, ClientRateTag.RETURN_PORT)
                    .repair(MacAddress.parse("02:51:55:00:00:02"), 1500);
            ClientRateTable.load();
            return true;
        });
        Map.of(ClientRateTag.SEND_PORT, PORTS.send(), ClientRateTag.RETURN_PORT, PORTS.receive())
                .forEach((name, number) -> ovs.vsctl(
                        "add-port",
                        PrivateSwitch.BRIDGE,
                        name,
                        "--",
                        "set",
                        "interface",
                        name,
                        "ofport_request=" + number));
    }

    /** Returns the intent with the pair's ports, and with a limit per client on every listener. */
    public static SwitchIntent limit(SwitchIntent intent, int perSecond) {
        return intent.withLinks(new Links(
                        intent.links().idle(),
                        intent.links().routes(),
                        Optional.of(PORTS),
                        intent.links().leasePort(),
                        intent.links().nodePorts()))
                .withListeners(intent.listeners().stream()
                        .map(listener -> listener.withClientRate(perSecond))
                        .toList());
    }
}
