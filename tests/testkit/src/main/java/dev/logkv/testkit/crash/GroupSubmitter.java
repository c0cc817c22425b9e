package dev.logkv.testkit.crash;

import dev.logkv.Batch;
import dev.logkv.LogKV;
import java.util.function.Consumer;

/**
 * Queues a synced write without waiting for it, so that one thread can simulate the concurrent
 * writers of a group commit.
 */
@FunctionalInterface
public interface GroupSubmitter {

    /** Queues the write and returns a handle to its outcome. */
    QueuedWrite submit(LogKV db, Consumer<? super Batch> operations);
}
