package dev.logkv.cli.migrate;

import java.util.function.BiConsumer;

/** What the steps of a {@link ScanCopy} share. */
record Job(Deployment source, Destination destination) {
    Deployment target() {
        return destination.deployment;
    }

    Clocks clocks() {
        return destination.clocks;
    }

    Progress progress() {
        return destination.progress;
    }

    Report report() {
        return destination.report;
    }

    Writes writes(BiConsumer<byte[], Refusal> refused) {
        return destination.writes(refused);
    }

    /** Returns writes that throw the first refusal. */
    Writes writes() {
        return writes(
                (_, refusal) -> {
                    throw refusal;
                });
    }
}
