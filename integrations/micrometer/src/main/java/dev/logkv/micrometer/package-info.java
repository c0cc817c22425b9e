/** The figures of a store as meters of Micrometer: {@link dev.logkv.micrometer.LogKVMetrics}. */
@NullMarked
package dev.logkv.micrometer;

import org.jspecify.annotations.NullMarked;
