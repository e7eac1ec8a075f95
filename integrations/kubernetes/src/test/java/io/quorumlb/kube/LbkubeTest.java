package io.quorumlb.kube;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.quorumlb.kube.model.Settings;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class LbkubeTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --address-pool=192.0.2.0/28             | has no name
            --address-pool=b=192.0.2.17/28          | write 192.0.2.16/28
            --address-pool=b=192.0.2.30-192.0.2.20  | the lower one first
            --address-pool=b=192.0.2.30-fd00::1     | of one family
            --address-pool=b=0.0.0.0/0              | not routable
            --address-pool=b=192.0.2.15-192.0.2.20  | overlap
            --address-pool=a=192.0.2.20             | given twice
            --manual-pool=b                         | none of the address pools [a]
            --forwarding=nat                        | use auto, direct or source-nat
            --probe-timeout=2s                      | the probe interval, 1000ms
            --node-drain=5                          | not a time
            --lease-duration=1s                     | below 3s
            --http=7410                             | not an address
            --tls-cert=client.crt                   | give both
            --default-class                         | --kubeconfig missing does not exist
            """)
    void invalidOptionIsExplained(String option, String message) {
        var errors = new StringWriter();
        int status = Lbkube.commandLine()
                .setErr(new PrintWriter(errors))
                .execute(
                        "--cluster-id=k",
                        "--address-pool=a=192.0.2.0/28",
                        "--endpoints=unix:/nonexistent/api.sock",
                        "--kubeconfig=missing",
                        option);
        assertEquals(64, status, errors::toString);
        assertTrue(errors.toString().contains(message), errors::toString);
    }

    @Test
    void shippedOptionsFileAndDeploymentAgree() throws IOException {
        Deployment deployment = new KubernetesSerialization()
                .unmarshal(
                        Files.readString(Repository.path("integrations/kubernetes/deploy/controller.yaml")),
                        Deployment.class);
        assertEquals(
                settings(List.of(
                        "@" + Repository.path("packaging/quorumlb-kubernetes/share/quorumlb-kubernetes/options"))),
                settings(deployment
                        .getSpec()
                        .getTemplate()
                        .getSpec()
                        .getContainers()
                        .getFirst()
                        .getArgs()));
    }

    private static Settings settings(List<String> arguments) {
        CommandLine line = Lbkube.commandLine();
        line.parseArgs(arguments.toArray(String[]::new));
        return line.<Lbkube>getCommand().services.settings();
    }
}
