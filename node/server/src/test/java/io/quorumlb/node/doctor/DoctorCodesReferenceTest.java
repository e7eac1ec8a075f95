package io.quorumlb.node.doctor;

import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.testing.GeneratedFile;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the reference page of the doctor codes from {@link FindingCode}. */
class DoctorCodesReferenceTest {
    private static final String INTRODUCTION = """
            # Doctor codes

            <!-- Generated from FindingCode by DoctorCodesReferenceTest. Run 'make docs' to update. -->

            `lbctl doctor` has every node examine its own state and its host, and then compares the nodes. It prints each
            finding with its code, the observed value and the next step. Findings about the whole cluster come first, then
            those of each node, most severe first. `-o json` and `-o yaml` contain the same. The command changes nothing.

            The problems in `lbctl cluster status`, the web UI and the metric `quorumlb_condition` carry the same codes.

            | Exit code | Result |
            |---|---|
            | 0 | No findings. The command prints `healthy`. |
            | 1 | At least one finding. |
            | 2 | No findings, but a node could not be examined. |

            The doctor does not check routers or members. For the nftables ingress guard it checks neither the rules of the
            chain nor whether the table is dormant.

            """;

    @Test
    void referencePageIsCurrent() {
        List<FindingCode> codes = Stream.of(FindingCode.values())
                .sorted(Comparator.comparing(FindingCode::code))
                .toList();
        var page = new StringBuilder(INTRODUCTION);
        for (FindingCode code : codes) {
            page.append("## %s\n\n**%s.** %s\n\n**Next step:** %s\n\n"
                    .formatted(code.code(), code.severity(), code.meaning(), quotesToCodeSpans(code.remedy())));
        }
        GeneratedFile.assertCurrent(
                "docs/reference/doctor-codes.md", page.toString().stripTrailing() + "\n");
    }

    /** Leaves apostrophes alone: an opening quote follows a space or a parenthesis. */
    private static String quotesToCodeSpans(String text) {
        return text.replaceAll("(?<=[ (])'([^']+)'", "`$1`");
    }
}
