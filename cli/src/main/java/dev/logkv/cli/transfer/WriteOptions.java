package dev.logkv.cli.transfer;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.option.KeepTtlArgument;
import dev.logkv.cli.option.QuietArgument;
import dev.logkv.cli.option.SyncArgument;
import dev.logkv.cli.plan.OnDuplicate;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that define how an import stores its records, and reports on them. */
final class WriteOptions {

    @Option(
            names = "--skip-bad",
            description = "Skip malformed records and count them. Default: stop at the first one.")
    boolean skipBad;

    @Option(
            names = "--bulk",
            description =
                    "Use an atomic bulk load: all records are stored at the end, or none."
                            + " Faster for millions of records sorted by key, slower for others."
                            + " Existing entries are overwritten.")
    boolean bulk;

    @Option(
            names = "--ack",
            description =
                    "Print 'ack N' on standard output as soon as the first N records are stored.")
    boolean acknowledge;

    @Option(
            names = "--dry-run",
            description =
                    "Check the files, print the first records and the summary, and write nothing."
                            + " Works while another process has the store open.")
    boolean isDryRun;

    @Option(
            names = "--no-merge",
            description = "Replace typed records entirely, without keeping omitted components.")
    boolean noMerge;

    @Mixin KeepTtlArgument keepTtl;
    @Mixin SyncArgument sync;
    @Mixin QuietArgument quiet;

    /** Refuses options that contradict each other. */
    void check(OnDuplicate rule) {
        if (bulk && (acknowledge || rule != OnDuplicate.REPLACE)) {
            throw CommandFailure.usage(
                    "--bulk stores everything at the end; omit "
                            + (acknowledge ? "--ack" : "--on-duplicate"));
        }
        if (isDryRun && acknowledge) {
            throw CommandFailure.usage("--dry-run stores nothing; omit --ack");
        }
    }

    /** Returns whether the records go into a bulk load. */
    boolean loads() {
        return bulk && !isDryRun;
    }

    /** Returns whether a typed record keeps the components that the input omits. */
    boolean merges(OnDuplicate rule) {
        return !noMerge && rule == OnDuplicate.REPLACE;
    }
}
