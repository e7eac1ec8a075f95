package io.quorumlb.ovs.pipeline.affinity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.connection.ClientAffinity;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.StoredClient;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.match.Headers;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientEntriesTest {
    private static final ClientAffinity AFFINITY = new ClientAffinity(Duration.ofMinutes(5), new TreeSet<>());

    @ParameterizedTest
    @ValueSource(strings = {"198.51.100.7", "2001:db8::7"})
    void writtenEntryIsReadBack(String address) {
        IpAddress client = IpAddress.parse(address);

        assertEquals(
                Optional.of(new StoredClient(ConnectionEntry.ofClient(7, client, 71), 3)),
                ClientEntries.read(new InstalledFlow(ClientEntries.flow(7, client, 71, AFFINITY), 3, 0)));
    }

    @Test
    void entryOfAForgedIpv4MappedSourceIsSkipped() {
        Flow valid = ClientEntries.flow(7, IpAddress.parse("2001:db8::7"), 71, AFFINITY);
        Match mapped = Headers.ip(IpFamily.IPV6).with(Match.Term.wide(Field.IPV6_SRC, 0, 0xffff_c633_6407L));
        var forged = new Flow(new FlowKey(FlowKey.CLIENT_TABLE, 1, mapped), valid.cookie(), valid.instructions());

        assertEquals(Optional.empty(), ClientEntries.read(new InstalledFlow(forged, 0, 0)));
    }
}
