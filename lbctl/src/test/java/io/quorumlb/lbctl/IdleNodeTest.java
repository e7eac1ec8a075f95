package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.network.NetworkChanges;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.RoutedNetwork;
import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Traces the system calls of a real node that has nothing to do. */
@Tag("slow")
@Timeout(900)
class IdleNodeTest {
    /** These renewals of the lease take longer than the period in which a node reads all its settings again. */
    private static final long QUIET_RENEWALS = NetworkChanges.SAFETY_PERIOD.dividedBy(Duration.ofMillis(750)) + 5;

    /** The last changes of the setup may fall into the trace, but a periodic change interrupts every attempt. */
    private static final int ATTEMPTS = 5;

    private static final String STRACE = "strace --follow-forks --decode-pids=comm --const-print-style=raw"
            + " --string-limit=512 --status=successful,failed --trace=socket,sendto,write,writev --decode-fds=path,socket --attach=";

    private static final Pattern NETLINK_SOCKET = Pattern.compile("socket\\(0x10, \\S+, (\\w+)\\) += (\\d+)");
    private static final Pattern NETLINK_REQUEST =
            Pattern.compile("sendto\\((\\d+)<(?:NETLINK:\\[([A-Z]+))?.*?nlmsg_type=(\\w+)(?:<<8\\|(\\w+))?");
    private static final Pattern SYSCTL_OR_OVSDB_WRITE =
            Pattern.compile("write\\(\\d+</(proc/)?sys/|\"op\\W+(insert|update|mutate|delete)");
    private static final Map<String, String> PROTOCOLS = Map.of("0", "ROUTE", "0xc", "NETFILTER");

    private static final String OWN_TABLE =
            HexFormat.of().withPrefix("\\x").formatHex("quorumlb_".getBytes(StandardCharsets.UTF_8));

    /** The types of routing and tc requests come in fours: new, delete, get, set. */
    private static final int RTM_GET = 2;

    /** The node renews its members' neighbour entries, so that the kernel sends no ARP requests for them. */
    private static final int RTM_NEWNEIGH = 0x1c;

    private static final int NFNL_BATCH_BEGIN = 0x10;
    private static final int NFT_GETGEN = 0xa10;

    /** The queries for rules, sets and set elements, which the kernel limits to the table that they name. */
    private static final Set<Integer> NFT_GET_CONTENT = Set.of(0xa07, 0xa0a, 0xa0d);

    /** By descriptor. strace knows a netlink socket's protocol only after the first request. */
    private final Map<String, String> protocols = new HashMap<>();

    private final List<String> disturbances = new ArrayList<>();
    private int attempts;
    private int quietRenewals;
    private boolean readsRules;
    private boolean readsRouting;

    @Test
    void idleNodeChangesNoSettingOfItsHostAndReadsOnlyItsOwnRules(@TempDir Path directory) throws IOException {
        Prerequisites.program("strace");
        try (var network = new RoutedNetwork(directory)) {
            FlatHost host = network.host("n1", 1, 11);
            network.host("m1", 1, 21).serve(80);
            try (var cluster = new NamespaceCluster(host, directory, "10.1.0.11", """
                    uplink: {link: lan, nextHop: 10.1.0.1}
                    links: {lan: {shared: eth0}}
                    """)) {
                createServices(cluster);
                Process strace = new ProcessBuilder(
                                host.namespace().inside((STRACE + cluster.controllerPid()).split(" ")))
                        .redirectErrorStream(true)
                        .start();
                try {
                    awaitQuiet(strace.inputReader().lines().iterator());
                } finally {
                    strace.destroyForcibly().onExit().join();
                }
            }
        }
        assertTrue(readsRules && readsRouting, "the trace shows no periodic read");
    }

    private static void createServices(NamespaceCluster cluster) {
        String segment = "segment create lan 10.1.0.0/24 --gateway n1=10.1.0.201 --router 10.1.0.1";
        cluster.await(segment, () -> cluster.attempt(segment).status() == 0);
        String pool = " m1=10.1.0.21 --monitor tcp --interval 2s --probe-timeout 2s --rise 1 --fall 100";
        cluster.lbctl("service create web 10.1.0.50:80 --client-connection-rate 100" + pool);
        cluster.lbctl("service create db 10.1.0.51:80 --single-primary --lease 30s" + pool);
        cluster.awaitOutput("cluster status", "(?m)^CONVERGED");
    }

    private void awaitQuiet(Iterator<String> trace) {
        String call = "";
        while (quietRenewals < QUIET_RENEWALS) {
            assertTrue(trace.hasNext(), "strace ended with: " + call);
            call = trace.next();
            if (disturbs(call)) {
                disturbances.add(call);
                attempts += quietRenewals > 0 || call.contains("<lease>") ? 1 : 0;
                quietRenewals = 0;
                assertTrue(attempts <= ATTEMPTS, () -> String.join("\n", disturbances));
            }
        }
    }

    private boolean disturbs(String call) {
        Matcher socket = NETLINK_SOCKET.matcher(call);
        if (socket.find()) {
            protocols.put(socket.group(2), PROTOCOLS.getOrDefault(socket.group(1), ""));
            // Closing the socket would make the lease wait for another program's transaction.
            return call.contains("<lease>");
        }
        Matcher request = NETLINK_REQUEST.matcher(call);
        if (!request.find()) {
            return SYSCTL_OR_OVSDB_WRITE.matcher(call).find();
        }
        int type = Integer.decode(request.group(3));
        if (request.group(4) != null) {
            type = type << Byte.SIZE | Integer.decode(request.group(4));
        }
        return switch (request.group(2) == null ? protocols.getOrDefault(request.group(1), "") : request.group(2)) {
            case "ROUTE" -> {
                readsRouting = true;
                yield type % 4 != RTM_GET && type != RTM_NEWNEIGH;
            }
            case "NETFILTER" -> {
                quietRenewals += type == NFT_GETGEN ? 1 : 0;
                readsRules |= NFT_GET_CONTENT.contains(type);
                yield type == NFNL_BATCH_BEGIN || (NFT_GET_CONTENT.contains(type) && !call.contains(OWN_TABLE));
            }
            default -> false;
        };
    }
}
