/** Publishes a store's metrics to Micrometer; see {@link dev.logkv.micrometer.LogKVMetrics}. */
@NullMarked
package dev.logkv.micrometer;

import org.jspecify.annotations.NullMarked;
