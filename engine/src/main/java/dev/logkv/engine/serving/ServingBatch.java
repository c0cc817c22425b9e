package dev.logkv.engine.serving;

import dev.logkv.Batch;

/**
 * The methods that the batch of {@link dev.logkv.LogKV#write} has for the server and the command.
 */
public interface ServingBatch extends Batch {

    /**
     * Declares that the caller throttles its own writes. This suits an event loop, which must not
     * sleep because it also serves reads. The write then skips any throttling pause, and the caller
     * must delay further writes by {@link ServingBucket#writeDelay}. During a write stall, that
     * waiting counts toward the {@linkplain dev.logkv.Options.Builder#stallTimeout stall timeout}.
     *
     * <p>The declaration is not checked. A caller that ignores the delay runs into stalls sooner.
     */
    Batch deferThrottling();

    /**
     * Lets the following puts bypass unique indexes, because they were checked, or are copied from
     * another store.
     */
    Batch allowUncheckedPuts();
}
