package io.quorumlb.linux.redirect;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.testing.Namespace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class VethPairTest {
    @Test
    void endsGetNoAddressWhenTheHostEnablesIpv6Everywhere() {
        try (var host = new Namespace("veth")) {
            host.connect("lan0", host, "wire");
            var veth = new VethPair("lan0", "qlbh-lan", "qlbs-lan");
            host.call(() -> {
                veth.repair();
                return true;
            });
            host.run("sysctl", "-qw", "net.ipv6.conf.all.disable_ipv6=0");
            assertEquals("", host.call(veth::drift));
        }
    }
}
