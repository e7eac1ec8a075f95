package io.quorumlb.lbctl.option;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The option of the commands that can make the cluster claim an address. */
public final class TakeOverOption {
    @Option(
            names = "--take-over",
            paramLabel = "ADDRESS",
            split = ",",
            description =
                    "Claim this address although another host answers ARP or NDP for it, for example the VIP of a load balancer that you are replacing. Repeatable.")
    private List<String> addresses = new ArrayList<>();

    /** Returns the addresses in canonical form. */
    public List<String> addresses() {
        return addresses.stream()
                .map(text -> HostPort.address("--take-over", text).toString())
                .toList();
    }
}
