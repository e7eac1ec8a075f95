package io.quorumlb.linux.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.Prerequisites;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Interface features on a real kernel. No virtual device has {@code rx-gro-hw}, so other features stand in for its states. */
class OffloadTest {
    /** Runs inside the namespace. */
    public static final class Probe {
        private Probe() {}

        /** Changes features of the veth {@code x-a} and of the loopback interface, and prints their states. */
        public static void main(String[] arguments) throws LinuxException {
            System.out.println(Offload.activeOnReceive("x-a"));
            Offload.GRO.set("x-a", false);
            Offload.GRO_HW.set("x-a", false);
            System.out.println(Offload.activeOnReceive("x-a"));
            // The kernel knows every feature by the name that this package uses.
            for (Offload offload : List.of(Offload.GRO, Offload.LRO, Offload.GRO_HW)) {
                System.out.println(Ethtool.features("x-a").get(Offload.names(List.of(offload))));
            }
            // Like rx-gro-hw, this one is in the second block of 32 features.
            Ethtool.setFeature("x-a", "rx-gro-list", true);
            System.out.println(Ethtool.features("x-a").get("rx-gro-list"));
            Ethtool.setFeature("lo", "rx-checksum", false);
            System.out.println(Ethtool.features("lo").get("rx-checksum"));
        }
    }

    @Test
    @Tag("slow")
    void featuresAreReadAndSetByName() {
        Prerequisites.program("ethtool");
        try (var host = new Namespace("feat");
                var peer = new Namespace("feat2")) {
            host.connect("x-a", peer, "peer-a");
            host.run("ethtool", "-K", "x-a", "gro", "on");
            List<String> before = host.run("ethtool", "-k", "x-a").lines().toList();
            String printed = host.run(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "--enable-native-access=ALL-UNNAMED",
                    "-cp",
                    System.getProperty("java.class.path"),
                    Probe.class.getName());
            assertEquals(
                    List.of("{GRO=ON}", "{}", "OFF", "OFF", "OFF", "ON", "FIXED_ON"),
                    printed.lines().toList());
            assertEquals(
                    List.of("generic-receive-offload: off", "rx-gro-list: on"),
                    host.run("ethtool", "-k", "x-a")
                            .lines()
                            .filter(line -> !before.contains(line))
                            .toList());
        }
    }

    @Test
    void hardwareGroOfAKvmGuestCountsAsReceiveOffload() {
        var virtio = new TreeMap<>(Map.of(
                "rx-gro", Offload.State.OFF,
                "rx-lro", Offload.State.OFF,
                "rx-gro-hw", Offload.State.ON,
                "rx-checksum", Offload.State.FIXED_ON));
        assertEquals(Map.of(Offload.GRO_HW, Offload.State.ON), Offload.activeOnReceive(virtio));
        virtio.put("rx-gro-hw", Offload.State.FIXED_ON);
        assertEquals(Map.of(Offload.GRO_HW, Offload.State.FIXED_ON), Offload.activeOnReceive(virtio));
    }
}
