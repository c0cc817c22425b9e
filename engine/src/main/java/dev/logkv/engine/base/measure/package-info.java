/**
 * The instrumentation of an open store: latency histograms, write stall counters, and JDK Flight
 * Recorder (JFR) events. {@code Measures} is the entry point, with one instance per store. Short
 * operations are sampled by a {@code Meter}. Meters, histograms and counters are thread-safe.
 */
@NullMarked
package dev.logkv.engine.base.measure;

import org.jspecify.annotations.NullMarked;
