package io.quorumlb.node.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.proto.v1.Examination;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionTableFindingsTest {
    private static final Examination CLEAN =
            Examination.newBuilder().setNode("n1").build();

    @Test
    void tableIsReportedFromNinetyPercent() {
        assertEquals(CLEAN, ConnectionTableFindings.extend(CLEAN, 0.89));
        assertEquals(
                List.of("n1 connection-table-full"),
                ConnectionTableFindings.extend(CLEAN, 0.9).getFindingsList().stream()
                        .map(finding -> finding.getNode() + " " + finding.getCode())
                        .toList());
    }
}
