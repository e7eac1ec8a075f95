package io.quorumlb.node.announce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that BIRD accepts the configurations that operators copy: the node's in the package and the router's in the
 * docs.
 */
@Tag("system")
class ShippedBirdConfigurationTest {
    private static final Path NODE = Repository.path("packaging/quorumlb-node/share/quorumlb-node/bird.conf");
    private static final Path PAGE = Repository.path("docs/configuration/bgp.md");
    private static final Pattern ROUTER = Pattern.compile("(?s)```\n(router id .*?)```");

    @TempDir
    private Path directory;

    /** With the files of this test. */
    private String node() throws IOException {
        for (String name : List.of("vips.conf", "vips6.conf")) {
            Files.writeString(directory.resolve(name), "");
        }
        return Files.readString(NODE).replace("/run/quorumlb/", directory + "/");
    }

    private void assertGood(String text) throws IOException {
        assertEquals("", RealBird.problems(Files.writeString(directory.resolve("read.conf"), text)));
    }

    @Test
    void nodeConfigurationIsValidWithAndWithoutIpv6() throws IOException {
        assertGood(node());
        String both = node().replaceAll("(?m)^#(?=define|protocol|  [a-z]|})", "");
        assertTrue(both.contains("\nprotocol bgp towards_router6"), both);
        assertGood(both);
    }

    @Test
    void routerConfigurationIsValid() throws IOException {
        Matcher router = ROUTER.matcher(Files.readString(PAGE));
        assertTrue(router.find());
        assertGood(router.group(1));
    }

    @Test
    void nodeConfigurationAnnouncesBothAddressFamilies() throws Exception {
        // Silent: this test has no network of its own.
        String text = node().replace("log syslog", "log \"%s\"".formatted(directory.resolve("bird.log")))
                .replace("protocol bfd {", "protocol bfd {\n  disabled;")
                .replace("template bgp uplink {", "template bgp uplink {\n  disabled;");
        try (var bird = RealBird.start(directory, text)) {
            var vips = new TreeSet<>(List.of(IpAddress.parse("203.0.113.10"), IpAddress.parse("2001:db8:99::10")));
            assertEquals(new AnnounceResult(true, ""), bird.announcer().announce(vips));
            assertEquals(new AnnounceResult(true, ""), bird.announcer().announce(vips, vips), "as backups");
            assertHas(bird, "vips", "203.0.113.10/32");
            assertHas(bird, "vips_spare", "203.0.113.10/32");
            assertHas(bird, "vips6", "2001:db8:99::10/128");
            assertHas(bird, "vips6_spare", "2001:db8:99::10/128");
        }
    }

    private static void assertHas(RealBird bird, String protocol, String route) throws BirdException {
        String answer = bird.ask("show route protocol " + protocol).toString();
        assertTrue(answer.contains(route), answer);
    }
}
