package io.quorumlb.lbctl.ca;

import io.quorumlb.ca.CaException;
import io.quorumlb.ca.CertificateAuthority;
import io.quorumlb.ca.Validity;
import io.quorumlb.lbctl.file.AtomicFiles;
import io.quorumlb.lbctl.file.AtomicFiles.NewFile;
import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.file.PemFile;
import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Renews certificates. */
@Command(
        description = {
            "Renew certificates in place. Does not contact a cluster.",
            "",
            "The key does not change, so only the certificate must be copied to its node, which reloads it within"
                    + " seconds. ca.crt is renewed in the same way, and the certificates it signed stay valid."
        },
        footer = {"# Renew all node certificates", "lbctl ca renew quorumlb-ca/*/node.crt"})
public final class CaRenew implements SessionCommand {
    @Parameters(
            arity = "1..*",
            paramLabel = "FILE",
            description = "Certificate files, for example quorumlb-ca/*/node.crt.")
    private List<Path> files = new ArrayList<>();

    @Option(names = "--ca", paramLabel = "DIR", description = CaDirectory.OPTION_HELP)
    private Optional<Path> caDirectory = Optional.empty();

    @Option(
            names = "--days",
            paramLabel = "N",
            converter = CountConverter.Days.class,
            description = "Validity in days, 1..36500. Default: 365, or 3650 for a CA.")
    private int days;

    @Override
    public ExitCode run(Session session) {
        CertificateAuthority authority = CaDirectory.select(caDirectory).read();
        Instant now = Instant.now();
        Map<Path, X509Certificate> renewed = new LinkedHashMap<>();
        List<NewFile> written = new ArrayList<>();
        for (Path file : files) {
            var input = new InputFile("FILE", file.toString());
            List<X509Certificate> chain = new ArrayList<>(PemFile.certificates(input));
            X509Certificate before = chain.getFirst();
            boolean isCa = before.getBasicConstraints() >= 0;
            if (!isCa) {
                CaDirectory.requireNotExpired(authority, now);
            }
            int validDays = days > 0 ? days : isCa ? Validity.CA_DAYS : Validity.CERTIFICATE_DAYS;
            try {
                chain.set(0, authority.renew(before, Validity.ofDays(now, validDays)));
            } catch (CaException e) {
                throw input.invalid(e.getMessage() + "; specify another --ca");
            }
            renewed.put(file, chain.getFirst());
            written.add(CaDirectory.file(file, isCa || chain.size() > 1 ? chain : authority.chain(chain.getFirst())));
        }
        AtomicFiles.write(written, AtomicFiles.Existing.REPLACED);
        var view = new CertificatesView(renewed);
        session.print(view.toStruct(), view);
        session.report(
                renewed.values().stream().anyMatch(certificate -> certificate.getBasicConstraints() >= 0)
                        ? "next: replace the old CA certificate on all nodes and clients"
                        : "next: replace the old certificate on each node or client; a running node reloads it automatically");
        return ExitCode.SUCCESS;
    }
}
