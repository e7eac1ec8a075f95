package io.quorumlb.node.probe;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.MonitorCheck.Silence;
import io.quorumlb.consensus.monitor.ProbeBytes;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.ovs.neighbour.Neighbours;
import java.io.FileInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs one probe per argument and prints one result line for each. A probe is {@code tcp}, {@code http}, {@code icmp}, {@code udp} or
 * {@code path}, then a source, an address and a port, separated by commas. The argument {@code full} exhausts the
 * process's file descriptors and {@code free} releases them.
 */
final class ProbeRunner {
    private static final Duration TIMEOUT = Duration.ofMillis(1500);

    private ProbeRunner() {}

    public static void main(String[] questions) throws Exception {
        // Classes are files here, not parts of one that is open: they are loaded before the files run out.
        for (String first : List.of("http", "udp", "path")) {
            String _ = ask(first + ",127.0.0.1,127.0.0.1,9");
            String _ = ask(first + ",192.0.2.1,127.0.0.1,9");
        }
        List<FileInputStream> files = new ArrayList<>();
        List<String> answers = new ArrayList<>();
        for (String question : questions) {
            switch (question) {
                case "full" -> fill(files);
                case "free" -> {
                    for (FileInputStream file : files) {
                        file.close();
                    }
                    files.clear();
                }
                default -> answers.add(ask(question));
            }
        }
        answers.forEach(System.out::println);
    }

    private static void fill(List<FileInputStream> files) {
        try {
            while (true) {
                files.add(new FileInputStream("/dev/null"));
            }
        } catch (IOException _) {
            // No more: that was wanted.
        }
    }

    private static String ask(String question) {
        String[] words = question.split(",", -1);
        IpAddress source = IpAddress.parse(words[1]);
        IpAddress target = IpAddress.parse(words[2]);
        int port = Integer.parseInt(words[3]);
        return switch (words[0]) {
            case "tcp" -> probe(new MonitorCheck.Tcp(), source, target, port);
            case "icmp" -> probe(new MonitorCheck.Icmp(), source, target, port);
            case "http" -> probe(TestObjects.http("/"), source, target, port);
            case "udp" ->
                probe(
                        new MonitorCheck.Udp(ProbeBytes.of(new byte[] {1}), ProbeBytes.NONE, Silence.FAILURE),
                        source,
                        target,
                        port);
            case "path" ->
                new DatapathProbe(ProbeRunner::has)
                        .probe(new NodeEffect.ProbePeerPath(
                                new NodeId("n2"), source, target, Optional.empty(), Duration.ofMillis(300)))
                        .toString();
            default -> throw new IllegalArgumentException(question);
        };
    }

    private static String probe(MonitorCheck check, IpAddress source, IpAddress target, int port) {
        var monitor = TestObjects.monitor(check, Duration.ofSeconds(10), TIMEOUT, 2, 3);
        return new Prober()
                .probe(new ProbeTarget(1, 1, new MemberKey(target, port), monitor, source))
                .toString();
    }

    private static ProbeAttempt<Boolean> has(IpAddress address) {
        try {
            return new ProbeAttempt.Sent<>(Neighbours.has(address));
        } catch (LinuxException e) {
            throw new AssertionError(e);
        }
    }
}
