/**
 * The record: one report on one build. {@code Parts} lists the command lines, {@code Recorder} runs
 * them and keeps their outcomes in a {@code RecordDirectory}, and {@code RecordReport} joins them.
 */
@NullMarked
package dev.logkv.benchmarks.record;

import org.jspecify.annotations.NullMarked;
