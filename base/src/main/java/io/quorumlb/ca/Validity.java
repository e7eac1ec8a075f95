package io.quorumlb.ca;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** The validity period of a certificate. */
public record Validity(Instant from, Instant until) {
    /** The default validity of a node or client certificate. */
    public static final int CERTIFICATE_DAYS = 365;

    /** The default validity of a CA. */
    public static final int CA_DAYS = 3650;

    /** Certificates are backdated, so that a host with a slow clock accepts them too. */
    private static final Duration CLOCK_SKEW = Duration.ofHours(1);

    /** Returns a period of the given number of days, starting now. */
    public static Validity ofDays(Instant now, int days) {
        Instant second = now.truncatedTo(ChronoUnit.SECONDS);
        return new Validity(second.minus(CLOCK_SKEW), second.plus(Duration.ofDays(days)));
    }

    /** Returns this period limited to the validity of the signer. */
    Validity within(X509Certificate signer) {
        Instant first = signer.getNotBefore().toInstant();
        Instant last = signer.getNotAfter().toInstant();
        return new Validity(from.isBefore(first) ? first : from, until.isAfter(last) ? last : until);
    }
}
