package dev.logkv.server.net;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/** The period in which a certificate is valid, including both ends. */
record Validity(Instant start, Instant end) {
    private static final Duration NOTICE_MAX = Duration.ofDays(14);

    /**
     * The expiry warning starts no earlier than the last fifth of the validity period, because
     * automatic renewals are usually due when a third is left.
     */
    private static final int NOTICE_DIVISOR = 5;

    static Validity of(X509Certificate certificate) {
        return new Validity(
                certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant());
    }

    boolean includes(Instant time) {
        return !time.isBefore(start) && !time.isAfter(end);
    }

    /** Returns whether the certificate is invalid, or its renewal is overdue. */
    boolean needsAttention(Instant now) {
        Duration left = Duration.between(now, end);
        return !includes(now)
                || (left.compareTo(NOTICE_MAX) < 0
                        && left.compareTo(Duration.between(start, end).dividedBy(NOTICE_DIVISOR))
                                < 0);
    }

    /** Returns a phrase for messages about the certificate, such as "expires at ...". */
    String describe(Instant now) {
        if (now.isBefore(start)) {
            return "is not valid before " + start;
        }
        return (now.isAfter(end) ? "expired at " : "expires at ") + end;
    }
}
