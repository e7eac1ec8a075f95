package io.quorumlb.ovs.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.ovs.testbed.Wiretap;
import io.quorumlb.ovs.unixctl.ControlSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node uses, limits and flushes only the conntrack zones of its range. */
class ConntrackZonesTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final ConntrackZones UNCONFIGURED = new ConntrackZones.Unconfigured();
    private static final ConntrackZones HIGH = ConntrackZones.Range.parse("40000-59999");
    private static final SwitchIntent STEADY = DualStackFixture.intent();
    private static final SwitchIntent DRAINING = PoolChanges.draining(STEADY);
    private static final SwitchIntent LIMITED = DRAINING.withListeners(DRAINING.listeners().stream()
            .map(listener -> listener.withConnectionRate(100))
            .toList());
    /** UDP from 10.0.0.1:1 to 10.0.0.2:2, without a UDP checksum. */
    private static final String PACKET =
            "0200000000020200000000010800" + "4500001c00000000401166cf0a0000010a000002" + "0001000200080000";

    @TempDir
    Path directory = Path.of("");

    private OvsDatapath node(ConntrackZones zones) {
        return new OvsDatapath(
                new OvsBridge(directory, PrivateSwitch.BRIDGE, LIMIT, LIMIT),
                new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK),
                zones,
                SwitchWatcher.none(),
                Optional::empty);
    }

    private static void addEntry(PrivateSwitch ovs, int zone) {
        ovs.ofctl("packet-out", "in_port=controller packet=%s actions=ct(commit,zone=%d)".formatted(PACKET, zone));
        assertTrue(hasEntry(ovs, zone));
    }

    private static boolean hasEntry(PrivateSwitch ovs, int zone) {
        return !ovs.appctl("dpctl/dump-conntrack", "zone=" + zone).isBlank();
    }

    @Test
    void nodeWithoutARangeKeepsTheReleasedZones() {
        assertEquals(List.of(65_534, 65_535), List.of(UNCONFIGURED.opening(), UNCONFIGURED.established()));
    }

    @Test
    void invalidRangesAreRejected() {
        for (String wrong : List.of("0-500", "500-100", "100-198", "60000-65536", "40000", "-1-500")) {
            assertThrows(IllegalArgumentException.class, () -> ConntrackZones.Range.parse(wrong), wrong);
        }
    }

    @Test
    @Tag("slow")
    void moveAndDrainLeaveOtherZonesAlone() throws Exception {
        try (var ovs = new PrivateSwitch(directory)) {
            ovs.addDummyPorts(3, 6);
            try (var before = node(UNCONFIGURED)) {
                PoolChanges.install(before, LIMITED);
            }
            addEntry(ovs, UNCONFIGURED.admitted());
            addEntry(ovs, HIGH.admitted());
            try (var moved = node(HIGH)) {
                PoolChanges.install(moved, LIMITED.with(HIGH));
                List<Integer> used = Pattern.compile("zone=(\\d+)")
                        .matcher(ovs.ofctl("dump-flows"))
                        .results()
                        .map(zone -> Integer.valueOf(zone.group(1)))
                        .toList();
                assertTrue(used.contains(HIGH.admitted()) && used.stream().allMatch(HIGH::contains), used::toString);
                assertFalse(hasEntry(ovs, HIGH.admitted()), "a zone starts empty");
                addEntry(ovs, HIGH.admitted());

                PoolChanges.install(moved, STEADY.with(HIGH));
                assertFalse(hasEntry(ovs, HIGH.admitted()), "a released zone is flushed");
            }
            assertTrue(hasEntry(ovs, UNCONFIGURED.admitted()), "a zone outside the range belongs to another user");
        }
    }

    @Test
    @Tag("slow")
    void sharedZoneIsFlushedOnlyAfterItsLastUser() throws Exception {
        int zone = HIGH.admitted();
        Flow first = tracking(1, zone);
        Flow second = tracking(2, zone);
        try (var ovs = new PrivateSwitch(directory);
                var node = node(HIGH)) {
            node.install(new FlowDelta(List.of(first), List.of()));
            addEntry(ovs, zone);
            node.install(new FlowDelta(List.of(second), List.of()));
            node.install(new FlowDelta(List.of(), List.of(first.key())));
            assertTrue(hasEntry(ovs, zone));
            node.install(new FlowDelta(List.of(), List.of(second.key())));
            assertFalse(hasEntry(ovs, zone));
        }
    }

    private static Flow tracking(int pool, int zone) {
        return new Flow(
                new FlowKey(12, 110, Match.of().with(Field.ETH_TYPE, 0x800).with(Field.REG0, pool)),
                Cookie.OWNER,
                List.of(Instruction.ApplyActions.of(new Action.Conntrack(zone, 13))));
    }

    /** Open vSwitch 3.1 has no limits in its database, so a proxy misspells the command to get the rejection. */
    @Test
    @Tag("slow")
    void rejectedZoneLimitDoesNotFailTheInstall() throws Exception {
        try (var ovs = new PrivateSwitch(directory)) {
            ovs.addDummyPorts(3, 6);
            Path socket = ControlSocket.of(directory, "ovs-vswitchd");
            Path real = Files.move(socket, directory.resolve("real.ctl"));
            try (var proxy = Wiretap.between(
                            socket, real, request -> request.replace("ct-set-limits", "ct-set-limitz"));
                    var node = node(HIGH)) {
                PoolChanges.install(node, DRAINING.with(HIGH));
                assertTrue(new String(proxy.answers(), StandardCharsets.UTF_8).contains("ct-set-limitz"));
            }
        }
    }
}
