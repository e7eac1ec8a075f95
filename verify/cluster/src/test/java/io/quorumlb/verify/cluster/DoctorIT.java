package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.DiagnoseRequest;
import io.quorumlb.proto.v1.DiagnoseResponse;
import io.quorumlb.proto.v1.Finding;
import io.quorumlb.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that doctor, called on another node, finds each injected problem and stops reporting it once it is reverted. */
@ClusterTest
@Tag("long")
@Order(6)
final class DoctorIT {
    private static final String NODE = "n2";
    private static final String ASKED = "n1";
    private static final Duration ANSWER = Await.HANG;

    private static DiagnoseResponse diagnosed(Lab lab) {
        return lab.api(ASKED).service(ANSWER).diagnose(DiagnoseRequest.getDefaultInstance());
    }

    private static Predicate<Finding> of(String code) {
        return finding -> finding.getNode().equals(NODE) && finding.getCode().equals(code);
    }

    private static void awaitFound(Lab lab, String code, String value) {
        PollTimer.start().until(code + " is found", () -> {
            DiagnoseResponse response = diagnosed(lab);
            boolean ok = response.getFindingsList().stream()
                    .filter(of(code))
                    .anyMatch(finding -> finding.getProblem().contains(value)
                            && !finding.getRemedy().isEmpty());
            return ok ? Optional.empty() : Optional.of(response.toString());
        });
        Container.Output output = lab.container(ASKED).exec("lbctl", "--timeout", "60s", "doctor");
        assertEquals(1, output.status(), output.out() + output.err());
        assertTrue(output.out().contains(code + ": "), output.out());
    }

    private static void awaitGone(Lab lab, String code) {
        PollTimer.start().until(code + " is gone", () -> {
            List<Finding> left =
                    diagnosed(lab).getFindingsList().stream().filter(of(code)).toList();
            return left.isEmpty() ? Optional.empty() : Optional.of(left.toString());
        });
    }

    /** Injects a problem, waits for its finding, reverts it, and waits until the finding is gone. */
    private static void planted(Lab lab, String plant, String code, String value, String takeBack) {
        try {
            lab.container(NODE).shell(plant);
            awaitFound(lab, code, value);
        } finally {
            lab.container(NODE).shell(takeBack);
        }
        awaitGone(lab, code);
    }

    @Test
    void healthyLabHasNoFindings(Lab lab) {
        // Earlier tests alter flows and send fragments and rejected peer calls. The test host may be low on disk,
        // forward packets or
        // step its clock.
        List<String> left = List.of(
                "fragments-off", "flows-altered", "peer-refused", "disk-nearly-full", "ip-forward-on", "clock-step");
        PollTimer.start().until("nothing else is found", () -> {
            DiagnoseResponse response = diagnosed(lab);
            List<Finding> found = response.getFindingsList().stream()
                    .filter(finding -> !left.contains(finding.getCode()))
                    .toList();
            return found.isEmpty() && response.getUnexaminedCount() == 0
                    ? Optional.empty()
                    : Optional.of(response.toString());
        });
    }

    @Test
    void controllerRepairsOffloadAddressAndIngressFilter(Lab lab) {
        Container node = lab.container(NODE);
        node.shell("ethtool -K p3 tx on; ip address del 10.30.0.12/24 dev p3; nft flush ruleset");
        PollTimer.start().until("offload, address and guard are as they were", () -> {
            String now = node.shell("ethtool -k p3; ip address show dev p3; nft list ruleset");
            boolean ok = now.contains("tx-checksumming: off")
                    && now.contains("10.30.0.12/24")
                    && now.contains("quorumlb_guard")
                    && now.contains("x-uplink");
            return ok ? Optional.empty() : Optional.of(now);
        });
    }

    @Test
    void missingWatchdogIsReported(Lab lab) {
        planted(
                lab,
                "kill -STOP $(cat /run/quorumlb/watchdog.pid)",
                "watchdog-missing",
                "announce-lease",
                "kill -CONT $(cat /run/quorumlb/watchdog.pid)");
        lab.awaitConverged(Lab.ALL);
    }

    @Test
    void kernelForwardingIsReported(Lab lab) {
        String before =
                lab.container(NODE).shell("cat /proc/sys/net/ipv4/ip_forward").strip();
        boolean writable = lab.container(NODE)
                        .exec("sysctl", "-qw", "net.ipv4.ip_forward=1")
                        .status()
                == 0;
        Assumptions.assumeTrue(writable, "/proc/sys is read-only in the container");
        try {
            awaitFound(lab, "ip-forward-on", "net.ipv4.ip_forward is 1");
        } finally {
            lab.container(NODE).shell("sysctl -qw net.ipv4.ip_forward=" + before);
        }
        if (before.equals("0")) {
            awaitGone(lab, "ip-forward-on");
        }
    }

    @Test
    void unresponsiveBirdIsReported(Lab lab) {
        planted(
                lab,
                "kill -STOP $(cat /run/quorumlb/bird.pid)",
                "bird-down",
                "BIRD",
                "kill -CONT $(cat /run/quorumlb/bird.pid)");
        lab.awaitConverged(Lab.ALL);
    }

    @Test
    void foreignFlowIsReported(Lab lab) {
        planted(
                lab,
                "ovs-ofctl -O OpenFlow15 add-flow br-lb cookie=0xdeadbeef,table=11,priority=7,reg0=9,actions=drop",
                "foreign-flows",
                "1 foreign flows",
                "ovs-ofctl -O OpenFlow15 --strict del-flows br-lb table=11,priority=7,reg0=9");
    }

    @Test
    void alteredFlowIsReported(Lab lab) {
        // A repair that is part of the node's own change is only logged, as flows-not-held.
        lab.awaitConverged(Lab.ALL);
        lab.awaitGatewaysReturned();
        lab.stableDump(NODE);
        lab.container(NODE)
                .shell("ovs-ofctl -O OpenFlow15 --strict mod-flows br-lb"
                        + " table=11,priority=100,reg0=1,reg1=99,actions=drop");
        // The finding stays for an hour, so there is nothing to revert.
        awaitFound(lab, "flows-altered", "altered ");
    }

    @Test
    void wrongOpenVSwitchSettingIsReported(Lab lab) {
        planted(
                lab,
                "ovs-vsctl --no-wait remove Open_vSwitch . other_config n-revalidator-threads",
                "switch-setting",
                "n-revalidator-threads",
                "ovs-vsctl --no-wait set Open_vSwitch . other_config:n-revalidator-threads=1");
    }

    @Test
    void bridgeWithoutOpenFlow15IsReported(Lab lab) {
        planted(
                lab,
                "ovs-vsctl --no-wait set bridge br-lb protocols=OpenFlow14",
                "openflow-version",
                "protocols is OpenFlow14",
                "ovs-vsctl --no-wait set bridge br-lb protocols=OpenFlow15");
        lab.awaitConverged(Lab.ALL);
    }

    @Test
    void inBandControlIsReported(Lab lab) {
        planted(
                lab,
                "ovs-vsctl --no-wait set bridge br-lb other_config:disable-in-band=false",
                "in-band",
                "disable-in-band is false",
                "ovs-vsctl --no-wait set bridge br-lb other_config:disable-in-band=true");
    }

    @Test
    void blindNodeIsReported(Lab lab) {
        planted(
                lab,
                "nft 'table ip quorumlb_blind { chain out { type filter hook output priority 0;"
                        + " ip daddr { 10.20.0.0/24, 10.30.0.0/24 } meta l4proto tcp drop; }; }'",
                "blind-node",
                "node " + NODE + " cannot reach any of the ",
                "nft delete table ip quorumlb_blind");
        lab.awaitConverged(Lab.ALL);
    }

    @Test
    void nodeWithBlockedPeerPortIsExaminedThroughItsRaftPort(Lab lab) {
        planted(
                lab,
                "nft 'table ip quorumlb_cut { chain in { type filter hook input priority 0;"
                        + " tcp dport 7402 drop; tcp sport 7402 drop; }; }'",
                "peer-port-unreachable",
                "cannot reach the peer port of " + ASKED,
                "nft delete table ip quorumlb_cut");
        PollTimer.start()
                .until(
                        "all nodes reach the peer port again",
                        () -> diagnosed(lab).getFindingsList().stream()
                                .filter(finding -> finding.getCode().equals("peer-port-unreachable"))
                                .map(Finding::getProblem)
                                .findFirst());
        lab.awaitConverged(Lab.ALL);
    }

    @Test
    void unreachableNodeIsReported(Lab lab) {
        lab.container("n3").pause();
        try {
            DiagnoseResponse response = diagnosed(lab);
            assertEquals("n3", response.getUnexamined(0).getNode(), response::toString);
        } finally {
            lab.container("n3").unpause();
            lab.awaitConverged(Lab.ALL);
        }
    }
}
