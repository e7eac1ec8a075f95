package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.ProbeTls;
import io.quorumlb.text.Pem;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The TLS options of a probe. */
final class ProbeTlsOptions {
    private static final int BYTES_MAX = 1024 * 1024;

    @Option(
            names = "--probe-tls",
            paramLabel = "system|authority|any|off",
            description = "Certificates to trust: system (each node's trust store), authority (--probe-ca) or any."
                    + " off selects plain text and applies only to grpc. Default: off for grpc, otherwise system.")
    private Optional<String> trust = Optional.empty();

    @Option(
            names = "--probe-ca",
            paramLabel = "FILE",
            description = "PEM file with the CA certificates that sign the members' certificates.")
    private Optional<String> caFile = Optional.empty();

    @Option(
            names = "--probe-name",
            paramLabel = "NAME",
            description = "Server name to send (SNI) and to verify in the certificate."
                    + " Default: empty, which accepts any name.")
    private Optional<String> name = Optional.empty();

    @Option(
            names = "--probe-certificate",
            paramLabel = "NAME",
            description = "Client certificate to present. Each node reads it from NAME.pem in its probeCertificates"
                    + " directory. Default: empty, which presents none.")
    private Optional<String> certificate = Optional.empty();

    /**
     * Applies the specified options and leaves the other fields unchanged.
     *
     * @throws CommandFailure if a value is unknown, or the CA file contains a private key or no certificate
     */
    void applyTo(HealthMonitor.Builder monitor) {
        trust.map(value -> EnumNames.parse(ProbeTls.values(), value, "--probe-tls"))
                .ifPresent(tls -> {
                    monitor.setTls(tls);
                    if (tls != ProbeTls.PROBE_TLS_AUTHORITY) {
                        monitor.clearTlsAuthority();
                    }
                    if (tls == ProbeTls.PROBE_TLS_OFF) {
                        monitor.clearTlsName().clearTlsClientCertificate();
                    }
                });
        caFile.ifPresent(file -> monitor.setTlsAuthority(readCertificates(new InputFile("--probe-ca", file)))
                .setTls(trust.isPresent() ? monitor.getTls() : ProbeTls.PROBE_TLS_AUTHORITY));
        name.ifPresent(monitor::setTlsName);
        certificate.ifPresent(monitor::setTlsClientCertificate);
    }

    private static String readCertificates(InputFile file) {
        String pem = file.text(BYTES_MAX);
        if (pem.contains("PRIVATE KEY-----")) {
            throw file.invalid("the file contains a private key and was not sent; expected only CA certificates");
        }
        try {
            var _ = Pem.certificates(pem.getBytes(StandardCharsets.UTF_8));
            return pem;
        } catch (GeneralSecurityException e) {
            throw file.invalid(String.valueOf(e.getMessage()));
        }
    }
}
