package dev.logkv.benchmarks.engine;

/**
 * A tuning setting of an engine, as listed in the report.
 *
 * @param name the setting and its value, in the engine's terms
 * @param reason the advice in the engine's documentation, or the benchmark rule, behind it
 */
public record Setting(String name, String reason) {}
