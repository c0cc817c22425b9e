package dev.logkv.cli.migrate;

import java.util.function.BiConsumer;

/** What the steps of a migration share. */
record Job(
        Deployment source,
        Deployment target,
        Clocks clocks,
        long requestBytesMax,
        Progress progress,
        Report report) {

    Writes writes(BiConsumer<byte[], Refusal> refused) {
        return new Writes(target, requestBytesMax, refused);
    }

    /** Returns writes that throw the first refusal. */
    Writes writes() {
        return writes(
                (_, refusal) -> {
                    throw refusal;
                });
    }
}
