package io.quorumlb.lbctl.ca;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** The validity period of a certificate. */
record Period(Instant from, Instant until) {
    /** Certificates are backdated, so that a host with a slow clock accepts them too. */
    private static final Duration CLOCKS_DIFFER = Duration.ofHours(1);

    /** Returns a period of the given number of days, starting now. */
    static Period days(Instant now, int days) {
        Instant second = now.truncatedTo(ChronoUnit.SECONDS);
        return new Period(second.minus(CLOCKS_DIFFER), second.plus(Duration.ofDays(days)));
    }

    /** Returns this period limited to the validity of the signer. */
    Period within(X509Certificate signer) {
        Instant first = signer.getNotBefore().toInstant();
        Instant last = signer.getNotAfter().toInstant();
        return new Period(from.isBefore(first) ? first : from, until.isAfter(last) ? last : until);
    }
}
