package io.quorumlb.lbctl.session;

import io.quorumlb.client.ClientBuilder;
import io.quorumlb.client.Endpoint;
import io.quorumlb.client.QuorumlbClient;
import io.quorumlb.lbctl.context.ConnectionSettings;
import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The endpoints and credentials that the options, the environment and the context select.
 *
 * @param endpoints the endpoints in failover order
 * @param settings the credential files
 */
public record ClusterConnection(List<Endpoint> endpoints, ConnectionSettings settings) {
    private static final int TOKEN_FILE_BYTES_MAX = 8 << 10;

    /**
     * Parses a comma-separated list of endpoints.
     *
     * @param origin the source of the text, for error messages
     * @throws CommandFailure if an endpoint is malformed
     */
    public static List<Endpoint> parseEndpoints(String text, String origin) {
        try {
            return Endpoint.parseAll(text);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "%s: %s".formatted(origin, e.getMessage()));
        }
    }

    /**
     * Returns a builder with these settings.
     *
     * @throws CommandFailure if the settings are inconsistent or the token file is unusable
     */
    ClientBuilder builder() {
        ClientBuilder builder = QuorumlbClient.builder().endpoints(endpoints);
        Optional<Path> certificate = path(ConnectionSettings.TLS_CERT);
        Optional<Path> key = path(ConnectionSettings.TLS_KEY);
        if (certificate.isPresent() != key.isPresent()) {
            throw new CommandFailure(ExitCode.USAGE, "--tls-cert and --tls-key must be used together");
        }
        certificate.ifPresent(chain -> builder.clientCertificate(chain, key.orElseThrow()));
        path(ConnectionSettings.TLS_CA).ifPresent(builder::caCertificates);
        settings.get(ConnectionSettings.TLS_SERVER_NAME).ifPresent(builder::serverName);
        settings.get(ConnectionSettings.TOKEN_FILE).ifPresent(name -> {
            // Read once: the file may be standard input or a pipe.
            var file = new InputFile("token file", name);
            try {
                builder.token(file.text(TOKEN_FILE_BYTES_MAX));
            } catch (IllegalArgumentException e) {
                throw file.invalid(String.valueOf(e.getMessage()));
            }
        });
        return builder;
    }

    private Optional<Path> path(String key) {
        return settings.get(key).map(name -> new InputFile("--" + key, name).path());
    }
}
