package io.quorumlb.node.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Probe results of a real process that has local errors, for healthy and unhealthy members. */
class LocalProbeErrorTest {
    private static final String NOT_SENT = "NotSent[error=cannot send from ";

    /** Another machine on a cable, with a firewall for each port. Both are gone with the shell. */
    private static final String TWO_MACHINES = """
            set -e
            ip link set lo up
            ip link add near type veth peer name far
            unshare -n sleep 60 >&- 2>&- & other=$!
            trap 'kill $other' EXIT
            until [ "$(readlink /proc/$other/ns/net)" != "$(readlink /proc/$$/ns/net)" ]; do :; done
            there() { nsenter -t $other -n "$@"; }
            ip link set far netns $other
            sysctl -qw net.ipv4.neigh.near.retrans_time_ms=50 net.ipv6.neigh.near.retrans_time_ms=50
            ip address add 198.18.7.1/24 dev near
            ip address add fd51:7::1/64 dev near nodad
            ip link set near up
            there ip address add 198.18.7.2/24 dev far
            there ip address add fd51:7::2/64 dev far nodad
            there ip link set far up
            there sysctl -qw net.ipv4.icmp_ratelimit=0 net.ipv6.icmp.ratelimit=0
            there nft -f - <<'RULES'
            table inet filter {
              chain input {
                type filter hook input priority 0;
                meta l4proto {tcp, udp} th dport {9, 81} reject with icmpx admin-prohibited
                meta l4proto {tcp, udp} th dport 82 reject with icmpx no-route
              }
            }
            RULES
            nft -f - <<'RULES'
            table inet filter {
              chain output {
                type filter hook output priority 0;
                udp dport 84 drop
              }
            }
            RULES
            "$@"
            """;

    @Test
    void fileDescriptorExhaustionDoesNotCountAgainstTheMember() throws Exception {
        try (LoopbackServer server = LoopbackServer.answering("HTTP/1.1 200 OK\r\n\r\n")) {
            String member = ",127.0.0.2,127.0.0.1," + server.port();
            List<String> answers = run(
                    List.of("prlimit", "--nofile=256:256"),
                    "full",
                    "http" + member,
                    "tcp" + member,
                    "udp" + member,
                    "path" + member,
                    "free",
                    "http" + member);
            for (String answer : answers.subList(0, 4)) {
                assertEquals(NOT_SENT + "127.0.0.2: too many open files]", answer);
            }
            assertTrue(answers.get(4).startsWith("Sent[result=ProbeResult[success=true"), answers::toString);
        }
    }

    @Test
    @Tag("slow")
    void refusedConnectionCountsAgainstTheMemberOnlyIfAPacketWasSent() throws Exception {
        Prerequisites.root();
        String four = ",198.18.7.1,198.18.7.2,";
        String six = ",fd51:7::1,fd51:7::2,";
        List<String> answers = run(
                List.of("unshare", "-n", "bash", "-c", TWO_MACHINES, "two-machines"),
                "tcp" + four + 81,
                "tcp" + six + 81,
                "udp" + four + 81,
                "udp" + six + 81,
                "tcp" + four + 82,
                "tcp" + six + 82,
                "tcp,198.18.7.1,198.18.7.99,80",
                "udp" + four + 84,
                "udp" + six + 84,
                "tcp,198.18.7.1,198.18.9.9,80",
                "udp,fd51:7::1,fd51:9::9,80",
                "path" + four + 9,
                "path,198.18.7.1,198.18.7.99,9",
                "path,198.18.7.1,198.18.9.9,9");
        assertEquals(
                List.of(
                        down("no route to host"),
                        down("permission denied"),
                        down("no route to host"),
                        down("permission denied"),
                        down("network is unreachable"),
                        down("network is unreachable"),
                        down("no route to host"),
                        NOT_SENT + "198.18.7.1: operation not permitted]",
                        NOT_SENT + "fd51:7::1: operation not permitted]",
                        NOT_SENT + "198.18.7.1: network is unreachable]",
                        NOT_SENT + "fd51:7::1: network is unreachable]",
                        "Sent[result=true]",
                        "Sent[result=false]",
                        NOT_SENT + "198.18.7.1: network is unreachable]"),
                answers);
    }

    @Test
    @Tag("slow")
    void icmpWithoutTheCapabilityIsALocalError() throws Exception {
        Prerequisites.root();
        assertEquals(
                List.of("NotSent[error=ICMP probes need CAP_NET_RAW]"),
                run(
                        List.of("unshare", "-n", "setpriv", "--bounding-set=-net_raw", "--inh-caps=-net_raw"),
                        "icmp,127.0.0.1,127.0.0.1,9"));
    }

    private static String down(String detail) {
        return new ProbeAttempt.Sent<>(Prober.silent(detail)).toString();
    }

    private static List<String> run(List<String> before, String... questions) throws IOException, InterruptedException {
        var command = new ArrayList<>(before);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                ProbeRunner.class.getName()));
        command.addAll(List.of(questions));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output.lines().toList();
    }
}
