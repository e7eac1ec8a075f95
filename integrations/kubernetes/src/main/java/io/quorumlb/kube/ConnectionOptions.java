package io.quorumlb.kube;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.quorumlb.client.ClientBuilder;
import io.quorumlb.client.QuorumlbClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that connect to quorumlb and Kubernetes. Invalid ones throw {@link IllegalArgumentException}. */
final class ConnectionOptions {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    @Option(
            names = "--endpoints",
            required = true,
            paramLabel = "HOST:PORT,...",
            description = "The HTTP API of the quorumlb nodes, normally on port 7403.")
    String endpoints = "";

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description = "CA certificates that verify the quorumlb nodes. Enables TLS.")
    Optional<Path> ca = Optional.empty();

    @Option(names = "--tls-cert", paramLabel = "FILE", description = "Client certificate for quorumlb.")
    Optional<Path> certificate = Optional.empty();

    @Option(names = "--tls-key", paramLabel = "FILE", description = "The client certificate's key.")
    Optional<Path> key = Optional.empty();

    @Option(
            names = "--tls-server-name",
            paramLabel = "NAME",
            description = "Name expected in the nodes' certificates. Default: the endpoint's host.")
    Optional<String> serverName = Optional.empty();

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "Bearer token for quorumlb, instead of a certificate.")
    Optional<Path> tokenFile = Optional.empty();

    @Option(
            names = "--kubeconfig",
            paramLabel = "FILE",
            description = "Access to Kubernetes. Required outside a pod. Default: the pod's service account.")
    Optional<Path> kubeconfig = Optional.empty();

    QuorumlbClient quorumlb() {
        if (certificate.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException("--tls-cert and --tls-key belong together: give both");
        }
        ClientBuilder builder = QuorumlbClient.builder().endpoints(endpoints).timeout(TIMEOUT);
        ca.ifPresent(builder::caCertificates);
        certificate.ifPresent(chain -> builder.clientCertificate(chain, key.orElseThrow()));
        serverName.ifPresent(builder::serverName);
        tokenFile.ifPresent(builder::tokenFile);
        return builder.build();
    }

    KubernetesClient kubernetes() {
        // A user's current kubectl context could be any cluster.
        if (kubeconfig.isEmpty() && System.getenv("KUBERNETES_SERVICE_HOST") == null) {
            throw new IllegalArgumentException("not running in a pod: give --kubeconfig");
        }
        Config config = kubeconfig.map(ConnectionOptions::read).orElseGet(() -> Config.autoConfigure(null));
        config.setUserAgent("lbkube");
        config.setRequestTimeout((int) TIMEOUT.toMillis());
        // The work queue retries, without holding up other Services.
        config.setRequestRetryBackoffLimit(0);
        try {
            return new KubernetesClientBuilder().withConfig(config).build();
        } catch (KubernetesClientException e) {
            throw new IllegalArgumentException("cannot load the Kubernetes certificates or key: " + e.getMessage(), e);
        }
    }

    private static Config read(Path file) {
        if (!Files.isReadable(file)) {
            throw new IllegalArgumentException("--kubeconfig %s does not exist or is not readable".formatted(file));
        }
        Config config;
        try {
            config = Config.fromKubeconfig(file.toFile());
        } catch (RuntimeException e) {
            // The parsers' messages quote the file, which holds credentials.
            throw new IllegalArgumentException(
                    "--kubeconfig %s is invalid: check it with 'kubectl config view'".formatted(file), e);
        }
        if (config.getCurrentContext() == null) {
            throw new IllegalArgumentException(
                    "--kubeconfig %s has no current context: run 'kubectl config use-context'".formatted(file));
        }
        return config;
    }
}
