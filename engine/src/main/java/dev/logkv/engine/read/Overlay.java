package dev.logkv.engine.read;

import java.util.function.Consumer;

/**
 * The key ranges in which a transaction's own deletions hide the stored entries.
 *
 * @param hidden the ranges at the time the scan starts
 * @param widened receives wider ranges in which the transaction sees no stored entry either
 */
public record Overlay(Gaps hidden, Consumer<Gap> widened) {

    public static final Overlay NONE = new Overlay(Gaps.NONE, ignored -> {});
}
