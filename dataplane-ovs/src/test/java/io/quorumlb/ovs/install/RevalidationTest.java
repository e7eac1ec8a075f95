package io.quorumlb.ovs.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.PoolChanges;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.ovs.unixctl.ControlSocket;
import io.quorumlb.ovs.unixctl.UnixControl;
import io.quorumlb.ovs.unixctl.UnixControlException;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.OvsTools;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Waits for revalidation in difficult switch configurations. */
@Tag("slow")
class RevalidationTest {
    private static final CookieOwner OURS = new CookieOwner(0x5155_0000_0000_0000L, 0xffff_0000_0000_0000L);

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private Path directory;

    @Test
    void installWaitsForDatapathsOfBothTypes() throws DatapathException, UnixControlException {
        try (var ovs = new PrivateSwitch(directory);
                var control = UnixControl.open(ControlSocket.of(directory, "ovs-vswitchd"), Await.HANG)) {
            ovs.vsctl("add-br", "br1", "--", "set", "bridge", "br1", "datapath_type=netdev");
            var refused = assertThrows(UnixControlException.class, () -> control.call("revalidator/wait"));
            assertTrue(refused.rejected(), refused.getMessage());
            Map<String, Long> before = FlowLimitSentinel.limits(control.call("upcall/show"));
            assertEquals(List.of("dummy", "netdev"), List.copyOf(before.keySet()));
            OvsDatapathTest.assertCachedDecisionsAreGone(directory);
            assertEquals(
                    before, FlowLimitSentinel.limits(control.call("upcall/show")), "the switch's own limits are back");
        }
    }

    @Test
    void changeIsUnconfirmedWithoutTheControlSocket() throws DatapathException, UnixControlException, IOException {
        try (var _ = new PrivateSwitch(directory);
                var datapath = new OvsDatapath(
                        new OvsBridge(directory, PrivateSwitch.BRIDGE), OURS, SwitchWatcher.none(), Optional::empty)) {
            var _ = datapath.readBack();
            Files.move(ControlSocket.of(directory, "ovs-vswitchd"), directory.resolve("elsewhere.ctl"));
            var desired = OvsDatapathTest.slots(4, 1);
            var failure =
                    assertThrows(DatapathException.class, () -> datapath.install(new FlowDelta(desired, List.of())));
            assertEquals(DatapathException.Outcome.UNCONFIRMED, failure.outcome(), failure.getMessage());
            assertFalse(datapath.readBack().own().isEmpty());
        }
    }

    @Test
    void handoverChangeIsUnconfirmedWithoutTheControlSocket()
            throws DatapathException, UnixControlException, IOException {
        List<Flow> desired = Pipeline.flows(PoolChanges.draining(DualStackFixture.intent()));
        try (var _ = new PrivateSwitch(directory);
                var datapath = new OvsDatapath(
                        new OvsBridge(directory, PrivateSwitch.BRIDGE), OURS, SwitchWatcher.none(), Optional::empty)) {
            var _ = datapath.readBack();
            Files.move(ControlSocket.of(directory, "ovs-vswitchd"), directory.resolve("elsewhere.ctl"));
            var failure =
                    assertThrows(DatapathException.class, () -> datapath.install(new FlowDelta(desired, List.of())));
            assertEquals(DatapathException.Outcome.UNCONFIRMED, failure.outcome(), failure.getMessage());
            assertEquals(desired.size(), datapath.readBack().own().size());
        }
    }

    /** A process of its own with a real limit: what it needs beside the connection that it has cannot be opened. */
    @Test
    void changeIsUnconfirmedWithoutFreeFileDescriptors() throws DatapathException {
        try (var _ = new PrivateSwitch(directory)) {
            String reported = OvsTools.run(List.of(
                    "prlimit",
                    "--nofile=256:256",
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "-cp",
                    System.getProperty("java.class.path"),
                    AtTheFileLimit.class.getName(),
                    directory.toString()));
            List<String> outcomes =
                    reported.lines().filter(line -> line.contains("holds")).toList();
            assertEquals("UNCONFIRMED, holds 4", outcomes.getFirst(), reported);
            // What an earlier connection gives back late may be enough for the next.
            assertTrue(outcomes.get(1).matches("(MADE|UNCONFIRMED), holds 5"), reported);
            assertTrue(outcomes.get(2).matches("(MADE|UNCONFIRMED), holds 6"), reported);
        }
    }

    /** Changes a switch when all files are open but the connection to it. */
    public static final class AtTheFileLimit {
        private AtTheFileLimit() {}

        /** Prints what came of the change, and how many flows the switch holds then. */
        public static void main(String[] arguments) throws DatapathException {
            Path run = Path.of(arguments[0]);
            // Classes are files here, not parts of one that is open: they are loaded before the files run out.
            assertThrows(DatapathException.class, () -> change(run, "absent", 3, () -> {}));
            assertThrows(
                    UnixControlException.class, () -> UnixControl.open(run.resolve("absent"), Duration.ofSeconds(1)));
            assertEquals("MADE, holds 3", change(run, PrivateSwitch.BRIDGE, 3, () -> {}));
            for (int free = 0; free < 3; free++) {
                var files = new ArrayList<FileInputStream>();
                int left = free;
                String outcome = change(run, PrivateSwitch.BRIDGE, 4 + free, () -> fill(files, left));
                files.forEach(AtTheFileLimit::close);
                System.out.println(outcome);
            }
        }

        private static String change(Path run, String bridge, int flows, Runnable beforeChange)
                throws DatapathException {
            try (var datapath =
                    new OvsDatapath(new OvsBridge(run, bridge), OURS, SwitchWatcher.none(), Optional::empty)) {
                var _ = datapath.readBack();
                beforeChange.run();
                String outcome = "MADE";
                try {
                    datapath.install(new FlowDelta(OvsDatapathTest.slots(flows, 1), List.of()));
                } catch (DatapathException e) {
                    outcome = e.outcome().toString();
                }
                return outcome + ", holds " + datapath.readBack().own().size();
            }
        }

        private static void fill(List<FileInputStream> files, int free) {
            try {
                while (true) {
                    files.add(new FileInputStream("/dev/null"));
                }
            } catch (IOException _) {
                // No more: that was wanted.
            }
            for (int i = 0; i < free; i++) {
                close(files.removeLast());
            }
        }

        private static void close(FileInputStream file) {
            try {
                file.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
