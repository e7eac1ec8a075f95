package io.quorumlb.node.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.sourcenat.port.Destination;
import io.quorumlb.ovs.sourcenat.port.PortShortage;
import io.quorumlb.ovs.sourcenat.port.SourcePortThread;
import io.quorumlb.proto.v1.Examination;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SourcePortFindingsTest {
    private static List<String> problems(List<PortShortage> shortages, Optional<String> failure) {
        var status = new SourcePortThread.Status(OptionalDouble.empty(), shortages, new TreeMap<>(), failure);
        return SourcePortFindings.extend(Examination.newBuilder().setNode("n1").build(), status)
                .getFindingsList()
                .stream()
                .map(finding -> finding.getCode() + ": " + finding.getProblem())
                .toList();
    }

    private static PortShortage shortage(int member, long used) {
        return new PortShortage(
                new Destination(IpAddress.parse("10.20.0." + member), 8080, Protocol.TCP),
                used,
                64_512,
                PortShortage.Remedy.NEWER_KERNEL);
    }

    @Test
    void fullestMembersAreReportedWithBothRemedies() {
        List<String> problems = problems(
                List.of(shortage(1, 43_000), shortage(2, 58_000), shortage(3, 44_000), shortage(4, 45_000)),
                Optional.empty());

        assertEquals(3, problems.size());
        assertEquals(
                "source-ports-low: about 90 % of the 64512 source ports for member 10.20.0.2, TCP port 8080 were taken in"
                        + " the last hour; add source addresses, or boot Linux 6.5 or newer, which reuses the ports of"
                        + " closed connections",
                problems.getFirst());
    }

    @Test
    void unknownUseIsNotReportedAsHealthy() {
        assertEquals(List.of(), problems(List.of(), Optional.empty()));
        assertEquals(
                List.of("not-examined: could not check the source ports: no response"),
                problems(List.of(), Optional.of("no response")));
    }
}
