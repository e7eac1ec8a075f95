package io.quorumlb.node.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.report.state.CertificateReport;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.Finding;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Examines a node that has just started on this host. */
class DoctorTest {
    private static final NodeId N1 = new NodeId("n1");

    @TempDir
    Path directory = Path.of("");

    private final AtomicReference<Instant> wall = new AtomicReference<>(Instant.parse("2030-01-02T03:04:05Z"));

    private Doctor.Sources places(Callable<List<String>> differences) {
        return new Doctor.Sources(
                new TreeSet<>(List.of("lo")),
                new TreeSet<>(),
                new TreeSet<>(),
                directory,
                List.of(),
                Optional.of(new Doctor.Bird(directory.resolve("bird.ctl"), directory.resolve("lease"))),
                directory,
                List.of(),
                () -> false,
                differences,
                List::of,
                Optional::empty,
                () -> CertificateReport.NONE,
                List::of,
                List::of,
                "1.2");
    }

    private Doctor doctor(Doctor.Sources places) {
        var settings = new NodeSettings(
                "site",
                N1,
                new TreeSet<>(List.of(N1)),
                1,
                new Attachment("x-uplink", "uplink"),
                new TreeMap<>(Map.of(IpFamily.IPV4, Ipv4Address.parse("10.10.0.1"))),
                new TreeMap<>());
        NodeState state = NodeState.initial(settings, new MonotonicTime(0));
        return Doctor.start(() -> state, places, wall::get, () -> 0);
    }

    @Test
    void injectedFaultsAreFound() throws Exception {
        Path setting = directory.resolve("net/ipv4/ip_forward");
        Files.createDirectories(directory.resolve("net/ipv4"));
        Files.writeString(setting, "1\n");
        try (var doctor = doctor(places(() -> List.of("datapath is system, configured is netdev")))) {
            wall.set(wall.get().plusSeconds(9));
            Examination examination = doctor.examine();
            assertEquals("n1", examination.getNode());
            assertTrue(examination.getAnswered());
            assertEquals("1.2", examination.getProgramVersion());
            assertEquals(wall.get().toEpochMilli(), examination.getWallMillis());
            List<String> codes = new ArrayList<>(
                    examination.getFindingsList().stream().map(Finding::getCode).toList());
            // The machine of the test may be short of room, or may not let this user look at the filter.
            codes.removeAll(List.of("disk-nearly-full", "not-examined"));
            // Loopback leaves checksums out, which is an offload too.
            assertEquals(
                    List.of(
                            "switch-unread",
                            "offload-on",
                            "ip-forward-on",
                            "bird-down",
                            "watchdog-missing",
                            "dataplane-differs",
                            "clock-step"),
                    codes);
            Files.writeString(setting, "0\n");
            assertTrue(doctor.examine().getFindingsList().stream()
                    .noneMatch(finding -> finding.getCode().equals("ip-forward-on")));
        }
    }

    /** Whoever asks again and again keeps nobody else from an answer, nor the node busy. */
    @Test
    void concurrentCallersShareTheNextCheck() throws Exception {
        var checks = new AtomicInteger();
        var entered = new CountDownLatch(1);
        var leave = new CountDownLatch(1);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                var doctor = doctor(places(() -> {
                    checks.incrementAndGet();
                    entered.countDown();
                    leave.await();
                    return List.of();
                }))) {
            Future<Examination> first = threads.submit(doctor::examine);
            entered.await();
            List<Future<Examination>> others = new ArrayList<>();
            var asking = new CountDownLatch(50);
            for (int i = 0; i < 50; i++) {
                others.add(threads.submit(() -> {
                    asking.countDown();
                    return doctor.examine();
                }));
            }
            asking.await();
            leave.countDown();
            assertTrue(first.get().getAnswered());
            for (Future<Examination> examination : others) {
                assertTrue(examination.get().getAnswered());
            }
            // Those that had not yet asked when the second look began have a third.
            assertTrue(checks.get() <= 5, () -> checks + " looks");
        }
    }
}
