package io.quorumlb.node.probe;

import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.StandardConstants;

/**
 * The name that a probe sends as SNI and expects in the certificate. The JDK's own classes for both reject names that
 * DNS, curl and OpenSSL accept, such as those with an underscore.
 */
final class ServerName extends SNIServerName {
    private static final int DNS_NAME = 2;

    /** One attribute of a distinguished name in RFC 2253 form, where values escape their separators. */
    private static final Pattern ATTRIBUTE = Pattern.compile("([^=,+]+)=((?:[^\\\\,+]++|\\\\.)*+)");

    /**
     * Creates the name.
     *
     * @param name the host name in lower-case ASCII
     */
    ServerName(String name) {
        super(StandardConstants.SNI_HOST_NAME, name.getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns the name that the engine sends; empty if it sends none. */
    static Optional<ServerName> of(SSLEngine engine) {
        return Objects.requireNonNullElse(engine.getSSLParameters().getServerNames(), List.<SNIServerName>of()).stream()
                .findFirst()
                .map(name -> new ServerName(new String(name.getEncoded(), StandardCharsets.US_ASCII)));
    }

    String text() {
        return new String(getEncoded(), StandardCharsets.US_ASCII);
    }

    /**
     * Returns true if the certificate is for this name (RFC 6125, 6.4). The common name counts only without DNS names.
     */
    boolean matches(X509Certificate certificate) throws CertificateParsingException {
        List<String> names = dnsNames(certificate);
        return (names.isEmpty() ? commonName(certificate).stream() : names.stream())
                .anyMatch(pattern -> matches(pattern.toLowerCase(Locale.ROOT)));
    }

    /** A wildcard matches characters of the first label only. */
    private boolean matches(String certified) {
        String pattern = certified.endsWith(".") ? certified.substring(0, certified.length() - 1) : certified;
        String name = text();
        int wildcard = pattern.indexOf('*');
        if (wildcard < 0 || wildcard > pattern.indexOf('.')) {
            return name.equals(pattern);
        }
        String prefix = pattern.substring(0, wildcard);
        String suffix = pattern.substring(wildcard + 1);
        int end = name.length() - suffix.length();
        return end >= wildcard && name.startsWith(prefix) && name.endsWith(suffix) && name.indexOf('.') >= end;
    }

    static List<String> dnsNames(X509Certificate certificate) throws CertificateParsingException {
        Collection<List<?>> all = Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
        return all.stream()
                .filter(name -> Objects.equals(name.getFirst(), DNS_NAME))
                .map(name -> String.valueOf(name.get(1)))
                .toList();
    }

    /** Returns the most specific common name, which RFC 2253 puts first. */
    private static Optional<String> commonName(X509Certificate certificate) {
        Matcher attributes =
                ATTRIBUTE.matcher(certificate.getSubjectX500Principal().getName());
        return attributes
                .results()
                .filter(attribute -> attribute.group(1).equals("CN"))
                .map(attribute -> attribute.group(2))
                .findFirst();
    }
}
