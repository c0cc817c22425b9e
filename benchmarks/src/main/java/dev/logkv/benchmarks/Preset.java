package dev.logkv.benchmarks;

import dev.logkv.benchmarks.suite.OptionLine;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/**
 * A subcommand that runs the suite with its own option defaults.
 *
 * @param name the name of the subcommand
 * @param description its line in the help
 * @param defaults default values by option name; the command line overrides them
 */
record Preset(String name, String description, Map<String, String> defaults) {

    /** The command without a subcommand. */
    static final Preset CUSTOM =
            of(
                    "benchmarks/run.sh",
                    "Benchmarks LogKV and other stores side by side. See docs/benchmarks.md.",
                    "");

    static final Preset QUICK =
            of(
                    "quick",
                    "The main workloads: 500,000 entries, one round. Takes minutes.",
                    "--entries 500000 --operations 125000 --warm-up 1 --seconds 10 --rest 0"
                            + " --workloads "
                            + "fillrandom,cost after fill,readrandom,readmissing,readseq,readreverse,"
                            + "seek+50,overwrite,cost after overwrite,ycsb-a,ycsb-b,ycsb-c,ycsb-e,"
                            + "syncput-1,syncput-8,4k-fill,4k-read,4k-overwrite");

    static final Preset HEADLINE =
            of(
                    "headline",
                    "The README's results: LogKV, RocksDB and LMDB on four data sets, three rounds.",
                    "--engines logkv,rocksdb,lmdb --rounds 3 --entries 1000000 --warm-up 1"
                            + " --seconds 1 --workloads files,packages,trades,random");

    /** {@code run.sh} builds the commits, and names them with {@code --engines}. */
    static final Preset COMPARE =
            of(
                    "compare",
                    "This checkout beside other builds: compare COMMIT... [OPTIONS]. Takes minutes."
                            + " Costs end with their workload, so a build that defers compaction"
                            + " looks cheaper in overwrite than in sustained.",
                    "--engines logkv --rounds 2 --operations 2000000 --warm-up 1 --sustained 15"
                            + " --rest 0 --compacted true --costs true --workloads "
                            + "fillrandom,readrandom,readseq,seek+50,overwrite,ycsb-a,ycsb-b,sustained");

    static final List<Preset> SUBCOMMANDS =
            List.of(
                    QUICK,
                    of(
                            "full",
                            "The whole suite: 4 million entries, three rounds. Takes hours.",
                            "--rounds 3"),
                    HEADLINE,
                    COMPARE,
                    of(
                            "compressible",
                            "Size and speed on trades as JSON, with each compression, three rounds.",
                            "--workloads trades,index,documents --entries 800000 --rounds 3"
                                    + " --engines logkv-zstd,rocksdb-zstd,rocksdb-zstd-16k,"
                                    + "logkv"
                                    + " --warm-up 1 --seconds 1 --compacted true"),
                    of(
                            "slow-device",
                            "JVM pauses during cold reads from a throttled disk. Needs root.",
                            "--workloads slow-device --engines logkv,rocksdb --entries 200000"
                                    + " --span-seconds 8 --heap 64m"));

    private static Preset of(String name, String description, String options) {
        return new Preset(name, description, OptionLine.parse(options));
    }

    CommandLine command() {
        var command = new CommandLine(new SuiteCommand());
        command.getCommandSpec().name(name).usageMessage().description(description);
        return command.setOverwrittenOptionsAllowed(true)
                .setDefaultValueProvider(argument ->
                        argument instanceof CommandLine.Model.OptionSpec option
                                ? defaults.get(option.longestName())
                                : null);
    }
}
