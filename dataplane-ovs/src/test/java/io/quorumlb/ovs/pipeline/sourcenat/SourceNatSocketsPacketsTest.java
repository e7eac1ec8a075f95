package io.quorumlb.ovs.pipeline.sourcenat;

import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.install.DatapathException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The state of a source NAT connection follows its two sockets, although packets are lost, repeated or stray. */
public class SourceNatSocketsPacketsTest extends SocketsFixture {
    private static final int STRAY_SEQUENCE = 0x1234_5678;

    @ParameterizedTest
    @EnumSource
    void connectionWithinOneNodeSurvivesMovesOfItsVip(IpFamily tested) throws DatapathException {
        family = tested;
        serveFrom(net.node(2).host());
        moveVip(2);
        Pair pair = openCopied(net.node(2).host());

        for (int node : new int[] {1, 3, 2}) {
            moveVip(node);
            pair.assertWorks(5_000_000);
        }
    }
}
