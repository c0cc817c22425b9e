package dev.logkv.benchmarks.record;

import static dev.logkv.benchmarks.record.Requirement.DEBIAN_INDEXES;
import static dev.logkv.benchmarks.record.Requirement.ETCD;
import static dev.logkv.benchmarks.record.Requirement.KVROCKS;
import static dev.logkv.benchmarks.record.Requirement.LAUNCHER;
import static dev.logkv.benchmarks.record.Requirement.MEMORY_LIMIT;
import static dev.logkv.benchmarks.record.Requirement.NODE;
import static dev.logkv.benchmarks.record.Requirement.NPM;
import static dev.logkv.benchmarks.record.Requirement.REDIS;
import static dev.logkv.benchmarks.record.Requirement.REDIS_BENCHMARK;
import static dev.logkv.benchmarks.record.Requirement.VALKEY;

import java.util.List;

/**
 * The parts of the record, in report order. Sizes and peers are chosen so that every store is
 * filled completely. The estimates are the published durations, rounded, and set the timeouts.
 */
final class Parts {

    private static final String SUITE_TRIAL =
            "--entries 2000 --operations 2000 --rounds 1 --warm-up 0 --seconds 0.2 --rest 0";

    private static final String RATES_TRIAL = "--keys 1000 --rounds 1 --warm-up-rounds 1";

    private static final String LATENCY_TRIAL =
            "--rate 200 --seconds 2 --window 1 --rounds 1 --warm-up 0.5 --attempts 2";

    static final List<Part> ALL =
            List.of(
                    new Part(
                            "headline",
                            "Headline results",
                            700,
                            List.of(DEBIAN_INDEXES),
                            "headline",
                            SUITE_TRIAL,
                            """
                            `files` and `packages` are real data from the Debian project's archive,
                            in random order: the first million paths with their packages, and all
                            63,000 package descriptions. `trades` are a million generated trades as
                            JSON, in order of time within a market. `random` has a million
                            incompressible entries.

                            LogKV has its default options. RocksDB has its default compression, a
                            Bloom filter, and a block cache of 256 MiB, which holds all of the data.
                            `fill` runs in a new JVM, and `fill-again` repeats it with a new store.
                            The first store is read as written, once its background work has ended,
                            so its latest writes are in the memtable. `seek+10` reads ten entries
                            from a random key, and `space` is the size after a flush and closing, which
                            compacts a LogKV store of up to 128 MiB. The second store is compacted,
                            except in LMDB. There are three rounds.\
                            """),
                    new Part(
                            "classic",
                            "Classic workloads",
                            310,
                            List.of(),
                            "--engines logkv,rocksdb,lmdb --entries 1000000 --warm-up 1 --seconds 2 --rest 5"
                                    + " --workloads fillseq,fillrandom,readrandom,readrandom-2,readmissing,"
                                    + "readseq,readreverse,seek+50,syncput-1,syncput-8,"
                                    + "overwrite,cost after overwrite,ycsb,batches,deleterandom,"
                                    + "scan-deleted,reopen,memory",
                            SUITE_TRIAL,
                            """
                            The workloads of db_bench on a million entries, and YCSB with two
                            threads and Zipf-distributed keys. `scan-deleted` is the first scan
                            after 99.9% of the keys were deleted. Opening includes the first get, in
                            a new JVM. Resident memory excludes the page cache.\
                            """),
                    new Part(
                            "java",
                            "Stores written in Java",
                            50,
                            List.of(),
                            "--engines logkv,mvstore,mapdb,leveldb,chronicle --entries 500000 --warm-up 1 --seconds 2"
                                    + " --workloads fillrandom,readrandom,readseq",
                            SUITE_TRIAL,
                            """
                            These stores fill slowly, so all have fewer entries here. Xodus is
                            left out, because its fill would take too long. Chronicle Map is a
                            hash table without order.\
                            """),
                    new Part(
                            "compressible",
                            "Compressible data",
                            180,
                            List.of(),
                            "compressible --rounds 1",
                            SUITE_TRIAL,
                            """
                            800,000 trades as JSON, the same keys without
                            values (`index`), and 30,000 documents of 32 trades. The trades
                            are generated unless the command names a file. No put waits
                            for a sync. After the fill, the store is
                            compacted, and its files are measured. For `get` and
                            `scan`, RocksDB's block cache and LogKV's whole memory budget are
                            256 MiB, more than any of the data sets. RocksDB has its default 4 KiB
                            blocks, and the 16 KiB that its wiki suggests. `fill` runs in a new
                            JVM, and `fill-again` repeats it in that JVM with a new store.\
                            """),
                    new Part(
                            "values",
                            "Large values",
                            150,
                            List.of(),
                            "--engines logkv,rocksdb-blob,lmdb --entries 2000000 --warm-up 1 --seconds 1"
                                    + " --rest 3 --workloads values-1k,4k-fill,4k-read,4k-overwrite,"
                                    + "64k-fill,64k-read,64k-overwrite",
                            SUITE_TRIAL,
                            """
                            500,000 values of 1 KiB, 150,000 of 4 KiB and 10,000 of 64 KiB: a
                            fill, random gets, and up to ten overwrites per value within 6
                            seconds. RocksDB uses BlobDB, as its documentation advises for
                            large values. LMDB updates in place and never syncs.\
                            """),
                    new Part(
                            "larger",
                            "Larger than memory",
                            250,
                            List.of(MEMORY_LIMIT),
                            "--engines logkv,rocksdb --memory-limit 1024 --memory-multiple 2 --seconds 6"
                                    + " --workloads larger-fill,larger-get,larger-get-32",
                            SUITE_TRIAL + " --memory-multiple 0.005",
                            """
                            2 GiB of entries in a process that has 1 GiB of memory, page cache
                            included. The heap and RocksDB's block cache have a quarter of
                            that each.\
                            """),
                    new Part(
                            "sustained",
                            "Sustained overwrites",
                            280,
                            List.of(),
                            "--engines logkv,rocksdb --sustained 45 --rest 65 --workloads sustained",
                            SUITE_TRIAL + " --sustained 1",
                            """
                            Random overwrites of 4 million entries, as fast as each store
                            accepts them and for the same time. "put / live" is how often the
                            data was overwritten, and "settled" is after an idle minute.\
                            """),
                    new Part(
                            "transactions",
                            "Transactions",
                            80,
                            List.of(),
                            "--engines logkv,rocksdb-optimistic,lmdb,mvstore --entries 300000"
                                    + " --operations 2000000 --warm-up 1 --seconds 2 --workloads transactions",
                            SUITE_TRIAL,
                            """
                            Each transaction increments a counter, and retries until it
                            commits: on one thread with random keys, and on 2 and 8 threads
                            with 100 hot keys. `get+put` is the same without a transaction.\
                            """),
                    new Part(
                            "threads",
                            "One and two threads",
                            180,
                            List.of(),
                            "--engines logkv,rocksdb-optimistic,lmdb --entries 20000 --rounds 3"
                                    + " --operations 100000000 --warm-up 0.4 --seconds 0.4 --workloads threads",
                            SUITE_TRIAL,
                            """
                            The threads share a compacted store of 20,000 entries, and each uses
                            its own half of the keys. The speed-up is their total rate divided by
                            one thread's. `snapshot` and `read-tx` open a snapshot or a transaction
                            for one get; in LMDB, every get does that. `query` finds one record by
                            an index, and `write-tx` gets and puts one key. Writers share the
                            cores with flushes and compactions. The warm-up is repeated until the JIT
                            compiler is nearly idle.\
                            """),
                    new Part(
                            "indexes",
                            "Typed buckets with indexes",
                            90,
                            List.of(),
                            "indexes --records 150000 --rounds 1",
                            "--records 1000",
                            """
                            One thread stores 150,000 trades with a unique index and another
                            on the price, which ten trades share. `typed` is a typed bucket,
                            `manual` keeps the same indexes by hand, and `sqlite` is SQLite
                            through JDBC. None of them fsyncs a commit. The writes of the
                            first workload include JIT compilation.\
                            """),
                    new Part(
                            "shapes",
                            "Application shapes",
                            230,
                            List.of(),
                            "--engines logkv,lmdb,rocksdb-tombstones --steps 20000,200000 --warm-up 1"
                                    + " --cpu-seconds 1 --workloads shapes",
                            SUITE_TRIAL + " --steps 20,100",
                            """
                            A shape is an application's access pattern, written as one
                            repeated step. Its cost should not grow with the number of steps.
                            RocksDB has its options for tombstones.\
                            """),
                    new Part(
                            "application",
                            "A whole application",
                            120,
                            List.of(),
                            "application --rounds 1",
                            "--blocks 50",
                            """
                            An imitation of a blockchain's node imports 10,000 blocks into a new
                            store, in a new JVM. A block reads 200 accounts, commits 400 small
                            values and one of 60 KB, and queries the oldest of 512 open snapshots.
                            The time runs from open to close. `rocksdb` is tuned, without compression,
                            and `rocksdb-besu` has the settings of the Ethereum client Besu.\
                            """),
                    new Part(
                            "quiet",
                            "Quiet stores",
                            350,
                            List.of(LAUNCHER, REDIS, ETCD),
                            "quiet",
                            "--warm-up 0 --seconds 1",
                            """
                            What a small store costs when it is idle or rarely written: a minute
                            after 30 seconds of warm-up. The stores of one table run at the same
                            time. LogKV's servers have a heap of 256 MiB.\
                            """),
                    new Part(
                            "server-rates",
                            "Server: rates",
                            370,
                            List.of(LAUNCHER, VALKEY, KVROCKS, REDIS_BENCHMARK),
                            "server mix --servers logkv,valkey,kvrocks --pipelines 1,16 --keys 500000",
                            RATES_TRIAL,
                            """
                            The mix: 16 commands in turn, on 500,000 strings, a leaderboard of
                            as many members, and collections that grow. Pipeline 1 is without
                            pipelining. Valkey keeps its data in memory. Kvrocks keeps it on
                            disk, as LogKV does, and omits four commands that would take it
                            too long. LogKV and Valkey fsync once a second, and Kvrocks does
                            not sync its log. The servers take turns while the others are
                            suspended. Background work counts for the test during which it
                            runs, so the means say more than a single row.\
                            """),
                    new Part(
                            "server-commands",
                            "Server: all commands",
                            360,
                            List.of(LAUNCHER, VALKEY),
                            "server commands --seconds 0.15 --warm-up 0.8",
                            "--sizes 20 --steps GET --warm-up 0 --seconds 0.05",
                            """
                            The steps run in a fixed order on the same collections, so later ones
                            meet the dead entries of earlier ones. Background work counts for the
                            step during which it runs. A single row can vary threefold.\
                            """),
                    new Part(
                            "server-json",
                            "Server: JSON",
                            160,
                            List.of(LAUNCHER, KVROCKS),
                            "server json",
                            "--seconds 0.1 --rounds 1 --warm-up-rounds 0",
                            """
                            One connection works on 10,000 documents of 1 KB, or four of 1 MB,
                            and checks every reply. The CPU time includes the background work
                            after each run. Neither server syncs before a reply.\
                            """),
                    new Part(
                            "server-search",
                            "Server: search",
                            490,
                            List.of(LAUNCHER, KVROCKS),
                            "server search --timeout 300",
                            "--documents 5000 --vectors 1000 --seconds 0.1",
                            """
                            A conversation has 50 messages of 1 KB, with three tags and a number.
                            The vectors are random, which does not matter to an exact search.
                            The CPU time includes the background work after each run.\
                            """),
                    new Part(
                            "server-queries",
                            "Server: pages, text and vectors",
                            380,
                            List.of(LAUNCHER, DEBIAN_INDEXES),
                            "server queries --sets pages,packages,vectors --seconds 1 --timeout 300",
                            "--documents 2000 --vectors 1000 --seconds 0.1",
                            """
                            The packages are Debian's, and the vectors have 768 generated dimensions.
                            SQLite and Lucene run in the client's process, so their times include no
                            protocol, and they load their data in one transaction. Lucene keeps 100
                            candidates, and runs without the incubating Vector API.\
                            """),
                    new Part(
                            "server-latency",
                            "Server: latency",
                            480,
                            List.of(LAUNCHER, REDIS),
                            "server latency --seconds 30 --window 5",
                            LATENCY_TRIAL,
                            """
                            A warm client sends `GET` and `SET` at a fixed rate, from the
                            moment that a new, empty server answers. A latency counts from the
                            time at which the request was due, so a pause is charged to every
                            request that it delays. Both servers fsync once a second. The
                            first period is cold, and the later ones are warm.\
                            """),
                    new Part(
                            "server-synced",
                            "Server: synced writes",
                            70,
                            List.of(LAUNCHER, REDIS, REDIS_BENCHMARK),
                            "server synced --seconds 1.5 --rounds 3 --warm-up-rounds 2",
                            RATES_TRIAL + " --requests 1600",
                            "SET with an fsync before each reply: `--sync`, and `appendfsync always` for Redis."),
                    new Part(
                            "server-bullmq",
                            "Server: BullMQ",
                            100,
                            List.of(LAUNCHER, REDIS, NODE, NPM),
                            "server bullmq --jobs 40000 --rounds 2",
                            "--jobs 100 --warm-up 20 --rounds 1",
                            """
                            One Node.js process adds and runs jobs with priorities, delays and
                            retries, and then checks every job. Each round has a new server, so
                            its first tenths are only partly warm.\
                            """),
                    new Part(
                            "server-cold",
                            "Server: beside Kvrocks, beyond memory",
                            380,
                            List.of(LAUNCHER, REDIS_BENCHMARK, KVROCKS, MEMORY_LIMIT),
                            "server beyond-memory --data strings,zstd --rounds 3 --seconds 2 --rest 36",
                            "--data large --memory-limit 256 --times 1 --rounds 1 --seconds 0.2 --rest 1",
                            """
                            The values take three times each server's 512 MiB of memory, page
                            cache included. The servers take turns, and another client reads
                            a hot key meanwhile.\
                            """),
                    new Part(
                            "server-large",
                            "Server: more data than memory",
                            820,
                            List.of(LAUNCHER, REDIS_BENCHMARK, MEMORY_LIMIT),
                            "server large --keys 30000000 --value-bytes 500 --memory-limit 2935"
                                    + " --load-seconds 3000 --seconds 10 --rest 90 --restarts 1",
                            "--keys 2000 --seconds 0.1 --rest 1 --samples 100 --write-seconds 0.2",
                            """
                            A large store: 15 GB, in the memory that the manual recommends for
                            it. One pipelined connection loads the keys in scattered order,
                            and clients without pipelining then use random ones. The key count
                            and a sample are verified after the load and after each restart.\
                            """),
                    new Part(
                            "cluster-start",
                            "Cluster: cold start and handovers, beside etcd",
                            90,
                            List.of(LAUNCHER, ETCD),
                            "cluster start --rounds 1",
                            "--seconds 0.1 --handovers 3 --attempts 2",
                            """
                            One client writes to three new nodes with one shard, and to three
                            new members of etcd. Each system runs alone. The leadership then
                            goes round the nodes twice, as in a planned restart, while the
                            client repeats a refused write after 5 ms. During these handovers,
                            etcd is reached through its JSON gateway.\
                            """),
                    new Part(
                            "cluster-rates",
                            "Cluster: beside etcd",
                            190,
                            List.of(LAUNCHER, ETCD),
                            "cluster rates --keys 20000 --seconds 1 --warm-up-rounds 6",
                            RATES_TRIAL + " --seconds 0.1",
                            """
                            Three nodes with one shard and three members of etcd take turns,
                            on loopback and one disk. Both fsync on a majority before they
                            acknowledge a write, and reads are linearizable. These figures are
                            warm, and the part before has the cold ones.\
                            """),
                    new Part(
                            "cluster-latency",
                            "Cluster: latency",
                            160,
                            List.of(LAUNCHER),
                            "cluster latency --seconds 40 --rounds 2",
                            LATENCY_TRIAL,
                            """
                            The client of the server's latency, on three new nodes with one
                            shard. After the run, the leader is told to hand over to a node
                            that has only followed. That period begins with the first request
                            that is redirected, and so includes the handover's pause.\
                            """),
                    new Part(
                            "cluster-failover",
                            "Cluster: failover",
                            60,
                            List.of(LAUNCHER),
                            "cluster failover --rounds 2",
                            "--rounds 1 --seconds 0.2",
                            """
                            The longest wait of a writing client after a signal to the leader
                            of three nodes. Every acknowledged write is read back.\
                            """));

    private Parts() {}

    static Part named(String name) {
        return ALL.stream()
                .filter(part -> part.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "unknown part %s; must be one of %s"
                                        .formatted(name, ALL.stream().map(Part::name).toList())));
    }
}
