package io.quorumlb.ovs.pipeline.sourcenat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.ConfigurableHost.Trait;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.FlatSocket;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A check tells a live socket from a lost one, although the member's host responds to some probes by itself. */
public class ProbedHostsPacketsTest extends HostsFixture {
    @ParameterizedTest
    @EnumSource(names = {"NAT", "DROPS_INVALID", "REJECTS_INVALID"})
    void idleConnectionSurvivesAStrayReset(Trait trait) throws DatapathException {
        serve(Set.of(trait), Set.of(trait));
        Pair pair = openCopied(client.sockets());

        surviveStrayReset(pair, 1);

        awaitCounted(1);
        pair.assertWorks(100);
    }

    @Test
    void openConnectionGetsNoPacketWithinItsIdleTimeout() throws DatapathException {
        serve(Set.of(), Set.of());
        Pair pair = openCopied(client.sockets());
        List<FlatSocket> ends = List.of(pair.client(), pair.member());
        ends.forEach(FlatSocket::awaitAcknowledged);
        ends.forEach(FlatSocket::startLosing);

        for (FlatNode node : net.nodes()) {
            node.stopController();
            install(node);
            moveVip(node.number());
            awaitCounted(1);
            staySilent(Duration.ofMinutes(20));
        }

        assertEquals(List.of(0, 0), ends.stream().map(FlatSocket::lost).toList());
        awaitCounted(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"NAT", "REJECTS_INVALID"})
    void checkAfterTheIdleTimeoutEndsOnlyConnectionsWithoutASocket(Trait trait) throws DatapathException {
        serve(Set.of(trait), Set.of(Trait.DROPS_INVALID));
        List<Pair> kept = Stream.generate(() -> open(client.sockets())).limit(8).toList();
        // Behind DNAT, the ACK probes of about a quarter get no reset, which leaves their checks without a verdict.
        List<Pair> lost =
                Stream.generate(() -> open(client.sockets())).limit(12).toList();
        lost.forEach(pair -> awaitEverywhere(pair.port(), copy -> !copy.isClosed()));
        for (Pair pair : lost) {
            pair.client().startLosing();
            pair.member().vanish();
        }

        passIdleTimeout();

        awaitSkipping(
                Duration.ofSeconds(30),
                () -> {},
                () -> counts().stream().allMatch(count -> count >= kept.size() && count < kept.size() + lost.size()),
                () -> counts().toString());
        // A probe's reset must leave no short timeout, in either zone.
        Conditions.await(
                () -> counts().stream().allMatch(count -> lastingEntries() == 2 * count),
                ProbedHostsPacketsTest::entries);
        lost.forEach(pair -> assertEquals(0, pair.client().lost()));
        kept.forEach(pair -> awaitEverywhere(pair.port(), copy -> !copy.isClosed()));
        kept.forEach(pair -> assertEquals(FlatHost.OK, pair.member().transferTo(pair.client(), 100)));
    }

    @Test
    @Tag(PrivateSwitch.USERSPACE_ONLY)
    void manyConnectionsThatOnlyTheMemberHasClosedReleaseTheirPorts() throws DatapathException {
        serve(Set.of(Trait.NAT), Set.of());
        Pair kept = open(client.sockets());
        List<Pair> abandoned =
                Stream.generate(() -> open(client.sockets())).limit(1100).toList();
        Stream.concat(Stream.of(kept), abandoned.stream())
                .forEach(pair -> pair.member().shutDown());
        for (Pair pair : abandoned) {
            pair.member().awaitAcknowledged();
            pair.member().vanish();
        }

        // The steps do not reach the idle timeout.
        awaitSkipping(
                Duration.ofSeconds(80),
                () -> {},
                () -> lastingEntries() / 2 < 1024,
                () -> lastingEntries() + " entries");

        assertEquals(FlatHost.OK, kept.client().transferTo(kept.member(), 100));
    }

    /** Makes node 1 check the connections that stay silent. Its restart begins the period of silence. */
    private void passIdleTimeout() throws DatapathException {
        net.node(1).stopController();
        skip(Duration.ofSeconds(1));
        install(net.node(1));
        Conditions.await(() -> !counts().contains(-1L));
        staySilent(Duration.ofMinutes(75));
        skip(Duration.ofMinutes(20));
    }

    private static String entries() {
        return net.node(1).ovs().appctl("dpctl/dump-conntrack", "-s");
    }

    private static long lastingEntries() {
        return Pattern.compile("timeout=(\\d+)")
                .matcher(entries())
                .results()
                .filter(timeout -> Integer.parseInt(timeout.group(1)) > 200)
                .count();
    }
}
