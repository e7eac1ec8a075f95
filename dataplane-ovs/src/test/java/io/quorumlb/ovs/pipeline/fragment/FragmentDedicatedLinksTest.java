package io.quorumlb.ovs.pipeline.fragment;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.pipeline.PoolChanges;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.DualStackLab;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends fragmented requests to routed VIPs on dedicated links, for every kind of listener. */
@Tag("slow")
@Tag("long")
@Timeout(300)
class FragmentDedicatedLinksTest {
    @Test
    void everyKindOfListenerReceivesFragments(@TempDir Path directory) throws Exception {
        SwitchIntent intent = FragmentPacketsTest.enabled(DualStackFixture.intent());
        try (var lab = new DualStackLab(directory);
                var node = new OvsDatapath(
                        new OvsBridge(
                                lab.ovs().directory(),
                                PrivateSwitch.BRIDGE,
                                Duration.ofMinutes(1),
                                Duration.ofMinutes(1)),
                        new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK),
                        SwitchWatcher.none(),
                        () -> Optional.of(intent))) {
            PoolChanges.install(DualStackLab.connected(node), intent);
            for (IpFamily family : IpFamily.values()) {
                awaitResponse(lab, "udp", DualStackFixture.vip(family, 1), 53);
                awaitResponse(lab, "udp", DualStackFixture.vip(family, 2), 12_345);
                awaitResponse(lab, "ip", DualStackFixture.vip(family, 3), DualStackLab.PROTOCOL);
            }
        }
    }

    /** Repeats the request, because the client waits too briefly for a busy host. */
    private static void awaitResponse(DualStackLab lab, String kind, IpAddress vip, int number) {
        IpAddress client = DualStackFixture.address(vip.family(), DualStackLab.CLIENT_NETWORK, 1);
        Conditions.await(
                () -> !lab.ask(lab.router(), kind, client, vip, number, 1, 3000)
                        .getFirst()
                        .startsWith("nothing"),
                () -> kind + " to " + vip);
    }
}
