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
                    "The README's five rows: LogKV and RocksDB, 4 million entries, three rounds.",
                    "--engines logkv,rocksdb --rounds 3 --seconds 90 --workloads "
                            + "fillrandom,readrandom,readseq,syncput-1,syncput-8");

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
                            "Size and speed on trades as JSON, with and without LZ4, three rounds.",
                            "--workloads trades,index,documents --entries 800000 --rounds 3"
                                    + " --engines logkv-lz4,rocksdb-lz4,rocksdb-lz4-16k,logkv"
                                    + " --warm-up 1 --seconds 1"),
                    of(
                            "copies",
                            "Checkpoints, backups and a read-only second process during writes."
                                    + " LMDB's copy is not durable when it returns.",
                            "--workloads copies --engines logkv,rocksdb,lmdb --entries 2000000"
                                    + " --puts-per-second 50000"),
                    of(
                            "load",
                            "Bulk loads of an empty store, sorted and in random order."
                                    + " RocksDB writes its files on one thread, and LogKV on several.",
                            "--workloads load-sorted,load-random,load-puts"
                                    + " --engines logkv,rocksdb,lmdb --entries 20000000"
                                    + " --rounds 3 --heap 1g"),
                    of(
                            "feed",
                            "What a change feed costs a writer.",
                            "--workloads feed --engines logkv --entries 1000000 --spans 6"
                                    + " --span-seconds 4"),
                    of(
                            "get-all",
                            "One getAll of 100 keys compared with 100 gets.",
                            "--workloads get-all --engines logkv --operations 2000000"),
                    of(
                            "contention",
                            "Commits among many open transactions, and synced updates of one key.",
                            "--workloads contention --engines logkv --spans 7"),
                    of(
                            "many-stores",
                            "Threads, memory, disk space and CPU time of many idle stores.",
                            "--workloads many-stores --engines logkv"
                                    + " --span-seconds 6 --heap 256m"),
                    of(
                            "slow-device",
                            "JVM pauses during cold reads from a throttled disk. Needs root.",
                            "--workloads slow-device --engines logkv,rocksdb --entries 200000"
                                    + " --span-seconds 8 --heap 64m"),
                    of(
                            "syscalls",
                            "System calls of a writer in the steady state. Needs strace.",
                            "--workloads syscalls --engines logkv --entries 2000000"
                                    + " --operations 100000 --heap 512m"));

    private static Preset of(String name, String description, String options) {
        return new Preset(name, description, OptionLine.parse(options));
    }

    CommandLine command() {
        var command = new CommandLine(new SuiteCommand());
        command.getCommandSpec().name(name).usageMessage().description(description);
        return command.setOverwrittenOptionsAllowed(true)
                .setDefaultValueProvider(
                        argument ->
                                argument instanceof CommandLine.Model.OptionSpec option
                                        ? defaults.get(option.longestName())
                                        : null);
    }
}
