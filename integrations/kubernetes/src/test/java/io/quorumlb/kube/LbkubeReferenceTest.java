package io.quorumlb.kube;

import io.quorumlb.kube.runtime.MetricsTable;
import io.quorumlb.testing.GeneratedFile;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class LbkubeReferenceTest {
    private static String page(String options, String metrics) {
        return """
            # lbkube reference

            <!-- Generated from the options and metrics by LbkubeReferenceTest. Run 'make docs' to update it. -->

            `lbkube` is the controller for [Kubernetes Services](../configuration/kubernetes.md). `lbkube @FILE` reads options from a file, and `LBKUBE_JAVA_OPTS` adds JVM options. The heap is limited to 384 MiB by default.

            It exits with 64 for invalid options, and with 1 if it loses its Lease or cannot open its HTTP port.

            ## Options

            | Option | Meaning |
            |---|---|
            %s

            ## HTTP endpoints

            They need no authentication.

            | Path | Response |
            |---|---|
            | `/healthz` | 200 unless the reconcile loop has stalled for two minutes |
            | `/readyz` | 200 while the process can use both APIs, also as a standby; otherwise 503 with the reason |
            | `/metrics` | Prometheus metrics |

            ## Metrics

            | Metric | Meaning |
            |---|---|
            %s
            """.formatted(options, metrics);
    }

    @Test
    void pageIsCurrent() {
        String options = Lbkube.commandLine().getCommandSpec().options().stream()
                .map(option -> "| `%s%s` | %s%s |"
                        .formatted(
                                option.longestName(),
                                option.typeInfo().isBoolean() ? "" : " " + option.paramLabel(),
                                option.required() ? "Required. " : "",
                                String.join(" ", option.description())))
                .collect(Collectors.joining("\n"));
        GeneratedFile.assertCurrent("docs/reference/lbkube.md", page(options, MetricsTable.rows()));
    }
}
