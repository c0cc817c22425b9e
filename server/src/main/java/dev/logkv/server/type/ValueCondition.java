package dev.logkv.server.type;

import org.jspecify.annotations.Nullable;

/** The conditions of {@code SET} and {@code DELEX} on a string, named after their options. */
public enum ValueCondition {
    IFEQ,
    IFNE,
    IFDEQ,
    IFDNE;

    public static final String SYNTAX = "IFEQ value | IFNE value | IFDEQ digest | IFDNE digest";

    /** Returns the condition that a keyword names, or null. */
    public static @Nullable ValueCondition named(String keyword) {
        return switch (keyword) {
            case "IFEQ" -> IFEQ;
            case "IFNE" -> IFNE;
            case "IFDEQ" -> IFDEQ;
            case "IFDNE" -> IFDNE;
            default -> null;
        };
    }

    /** Returns whether its argument is the digest of a value, and not the value. */
    public boolean isOfDigests() {
        return this == IFDEQ || this == IFDNE;
    }

    /** Returns whether the condition tests for inequality. An absent key counts as unequal. */
    public boolean isNegated() {
        return this == IFNE || this == IFDNE;
    }
}
