package io.quorumlb.node.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.packet.EchoBurst;
import java.io.IOException;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LinkEchoesTest {
    private static Optional<Integer> mtu(LinkEchoes echoes, Attachment link) {
        return echoes.send(
                        new NodeEffect.SendEchoes(EchoBurst.Purpose.LINK_QUALITY, link, new MacAddress(2), List.of()))
                .map(NodeEvent.EchoesFinished::reading)
                .map(reading -> reading.mtu());
    }

    @Test
    void onlyADedicatedLinkIsReadAtItsPortAndAnErrorHasNoEvent() throws IOException {
        Optional<Integer> loopback =
                Optional.of(NetworkInterface.getByName("lo").getMTU());
        try (var echoes = new LinkEchoes()) {
            for (int round = 0; round < 2; round++) {
                assertEquals(loopback, mtu(echoes, new Attachment("qlb-missing", "lo", true)));
                assertEquals(Optional.empty(), mtu(echoes, new Attachment("qlb-missing", "lo", false)));
            }
        }
    }
}
