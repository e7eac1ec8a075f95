package io.quorumlb.lbctl.ca;

import com.google.protobuf.ListValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.ExpiryText;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.output.View;
import io.quorumlb.net.IpAddress;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Shows the holder and expiry date of the certificates that were written.
 *
 * @param byFile the certificates, in display order
 */
record CertificatesView(Map<Path, X509Certificate> byFile) implements View<Struct> {
    /** The subject alternative name type of an IP address. */
    private static final Integer SAN_IP_ADDRESS = 7;

    private static final Pattern NAME = Pattern.compile("(?:^|,)CN=([^,]+)");
    private static final Pattern USE =
            Pattern.compile("(?:^|,)OU=quorumlb-(node|viewer|tenant|operator|deployer|admin)(?:,|$)");

    /** Returns the same data for JSON and YAML output. */
    Struct toStruct() {
        var all = ListValue.newBuilder();
        byFile.forEach((file, certificate) -> all.addValues(Value.newBuilder()
                .setStructValue(Struct.newBuilder()
                        .putFields("file", text(file.toString()))
                        .putFields("for", text(holder(certificate)))
                        .putFields(
                                "subject",
                                text(certificate.getSubjectX500Principal().getName()))
                        .putFields("hosts", hosts(certificate))
                        .putFields(
                                "notBefore",
                                text(certificate.getNotBefore().toInstant().toString()))
                        .putFields(
                                "notAfter",
                                text(certificate.getNotAfter().toInstant().toString())))));
        return Struct.newBuilder()
                .putFields("certificates", Value.newBuilder().setListValue(all).build())
                .build();
    }

    static Value text(String text) {
        return Value.newBuilder().setStringValue(text).build();
    }

    private static Value hosts(X509Certificate certificate) {
        var all = ListValue.newBuilder();
        names(certificate).forEach(name -> all.addValues(text(name)));
        return Value.newBuilder().setListValue(all).build();
    }

    @Override
    public void show(Struct response, Page page) {
        var table = new Table("FILE", "FOR", "CALLED", "GOOD UNTIL").wideOnly("CALLED");
        byFile.forEach((file, certificate) -> table.row(
                Cell.of(file.toString()),
                Cell.of(holder(certificate)),
                Cell.of(String.join(" ", names(certificate))),
                Cell.of(ExpiryText.date(certificate.getNotAfter().toInstant()))));
        byFile.forEach((file, certificate) -> {
            if (!names(certificate).isEmpty()) {
                table.note(
                        "hosts of %s: %s".formatted(holder(certificate), String.join(" ", names(certificate))),
                        Cell.Tone.PLAIN);
            }
        });
        page.table(table);
    }

    private static String holder(X509Certificate certificate) {
        String subject = certificate.getSubjectX500Principal().getName();
        String name = first(NAME, subject).orElse(subject);
        if (certificate.getBasicConstraints() >= 0) {
            return "authority " + name;
        }
        return first(USE, subject).map(use -> use + " " + name).orElse(name);
    }

    private static Optional<String> first(Pattern pattern, String subject) {
        Matcher matcher = pattern.matcher(subject);
        return matcher.find() ? Optional.ofNullable(matcher.group(1)) : Optional.empty();
    }

    private static List<String> names(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream().map(CertificatesView::host).toList();
        } catch (CertificateParsingException _) {
            return List.of();
        }
    }

    /** Compresses IPv6 addresses, which the JDK prints with all zeros. */
    private static String host(List<?> name) {
        String text = String.valueOf(name.getLast());
        return name.getFirst().equals(SAN_IP_ADDRESS) ? IpAddress.parse(text).toString() : text;
    }
}
