package dev.logkv.tests.cluster.history;

/** What a client knows about the effect of an operation. */
public enum Outcome {
    /** It took effect once, between its start and its end. */
    ACKNOWLEDGED,
    /** It never takes effect. */
    REFUSED,
    /** It takes effect at most once, at any time after its start. */
    UNKNOWN
}
