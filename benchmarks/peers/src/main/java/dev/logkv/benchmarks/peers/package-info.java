/**
 * The engines that LogKV is compared with, each tuned as its own documentation advises. To add one,
 * subclass {@code EngineKind}, implement {@code Engine}, and register the former for {@code
 * ServiceLoader}. This module is built only with {@code -Pbenchmarks}.
 */
@NullMarked
package dev.logkv.benchmarks.peers;

import org.jspecify.annotations.NullMarked;
