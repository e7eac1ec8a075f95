package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.ListListenersResponse;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.ListPoolsResponse;
import io.quorumlb.proto.v1.ListSegmentsResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the scripts of {@code pool member-setup}, and runs one in a new network namespace. */
class MemberSetupTest {
    private static CommandResult run(Forwarding mode, String options) {
        return attempt(mode, options).endsWith(ExitCode.SUCCESS);
    }

    private static CommandResult attempt(Forwarding mode, String options) {
        return attempt(mode, options, ObjectSamples.segments());
    }

    private static CommandResult attempt(Forwarding mode, String options, ListSegmentsResponse segments) {
        try (var node = new FakeNode()) {
            node.answers(
                            "ListPools",
                            ListPoolsResponse.newBuilder()
                                    .addPools(Pool.newBuilder().setName("web").setForwarding(mode))
                                    .build())
                    .answers(
                            "ListListeners",
                            ListListenersResponse.newBuilder()
                                    .addListeners(listener("192.0.2.50", "web", ""))
                                    .addListeners(listener("192.0.2.51", "shop", "web"))
                                    .addListeners(listener("192.0.2.52", "shop", ""))
                                    .build())
                    .answers("ListMembers", ListMembersResponse.getDefaultInstance())
                    .answers("ListSegments", segments);
            return CommandResult.at(node, "pool member-setup web " + options);
        }
    }

    private static Listener.Builder listener(String vip, String pool, String fallback) {
        return Listener.newBuilder().setVip(vip).setPool(pool).setFallbackPool(fallback);
    }

    private static Process inNewNamespace(String script) throws IOException {
        return new ProcessBuilder("unshare", "--map-root-user", "--net", "sh", "-c", "PATH=$PATH:/usr/sbin\n" + script)
                .redirectErrorStream(true)
                .start();
    }

    @Test
    @Tag("system")
    void directScriptSetsTheSysctlsBeforeItAddsThePoolsVips() throws IOException, InterruptedException {
        Prerequisites.program("ip");
        assumeTrue(inNewNamespace("ip link && sysctl -V").waitFor() == 0, "needs network namespaces, ip and sysctl");
        String script = run(Forwarding.FORWARDING_DIRECT, "--vip 192.0.2.60").out();

        // Twice, because operators repeat it after adding a VIP.
        Process member = inNewNamespace(script + script + "ip -4 -brief address show dev lo");

        String printed = new String(member.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(
                "net.ipv4.conf.all.arp_ignore = 1 net.ipv4.conf.all.arp_announce = 2 ".repeat(2)
                        + "lo DOWN 192.0.2.50/32 192.0.2.51/32 192.0.2.60/32 ",
                printed.replaceAll("\\s+", " "));
        assertTrue(script.indexOf("\nsysctl") < script.indexOf("\nip address"), script);
    }

    @Test
    void modeThatNeedsALinkIsRejectedInARoutedSegment() {
        var routed = ObjectSamples.segments().toBuilder();
        routed.getSegmentsBuilderList().forEach(segment -> segment.setRouted(true));
        attempt(Forwarding.FORWARDING_SOURCE_NAT, "", routed.build()).endsWith(ExitCode.SUCCESS);
        CommandResult direct = attempt(Forwarding.FORWARDING_SOURCE_NAT, "--forwarding direct", routed.build())
                .endsWith(ExitCode.FAILURE);
        assertTrue(direct.err().contains("is routed, but forwarding direct needs a link"), direct::toString);
    }

    @Test
    void permanentScriptInstallsAUnitWithTheSameOrder() {
        run(Forwarding.FORWARDING_UNSPECIFIED, "--forwarding direct --permanent")
                .writesGolden("member-setup-permanent.txt");
    }

    @Test
    @Tag("system")
    void permanentTunnelSysctlsWinOverWildcards(@TempDir Path etc) throws IOException, InterruptedException {
        String apply = "/lib/systemd/systemd-sysctl";
        Prerequisites.program("ip");
        assumeTrue(inNewNamespace("ip link && test -x " + apply).waitFor() == 0, "needs namespaces and systemd");
        String script = run(Forwarding.FORWARDING_UNSPECIFIED, "--forwarding tunnel --tunnel-key 7 --permanent")
                .out();
        Files.createDirectories(etc.resolve("systemd/system"));
        Files.writeString(
                Files.createDirectory(etc.resolve("sysctl.d")).resolve("99-sysctl.conf"),
                "net.ipv4.conf.*.rp_filter=1\nnet.ipv4.conf.*.arp_ignore=0\nnet.ipv4.conf.all.arp_announce=0\n");

        Process member =
                inNewNamespace("systemctl() { :; }\n" + script.replace("/etc/", etc + "/") + """
                ip link add lbvxlan7 type veth peer name other
                %s %s/sysctl.d/*
                cd /proc/sys/net/ipv4/conf && cat other/rp_filter lbvxlan7/rp_filter all/arp_ignore all/arp_announce
                """.formatted(apply, etc));

        assertEquals("1\n2\n1\n2\n", new String(member.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    }

    @Test
    void natScriptChangesNoRouteByItself() {
        run(Forwarding.FORWARDING_UNSPECIFIED, "").writesGolden("member-setup-nat.txt");
    }

    @Test
    void optionsForDirectReturnAreNotIgnoredInAnotherMode() {
        attempt(Forwarding.FORWARDING_SOURCE_NAT, "--vip 192.0.2.60")
                .endsWith(ExitCode.USAGE)
                .prints("--vip applies only to forwarding direct or tunnel, not to source-nat");
        attempt(Forwarding.FORWARDING_UNSPECIFIED, "--permanent").endsWith(ExitCode.USAGE);
    }
}
