package dev.logkv.server.control.server;

import static dev.logkv.server.command.Flag.HANDSHAKE;
import static dev.logkv.server.command.Flag.IN_SCRIPTS;
import static dev.logkv.server.command.Flag.REPORTS_STATISTICS;

import dev.logkv.Latencies.Latency;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Stats;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Rows;
import dev.logkv.server.connection.Clients;
import dev.logkv.server.control.CompactionCommands;
import dev.logkv.server.control.CompactionStatus;
import dev.logkv.server.control.Deployment;
import dev.logkv.server.control.Modules;
import dev.logkv.server.control.Replication;
import dev.logkv.server.control.Report;
import dev.logkv.server.control.client.ConnectionCommands;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.measure.Histogram;
import dev.logkv.server.measure.Samples;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.measure.Statistics.CommandCounter;
import dev.logkv.server.measure.Statistics.Counter;
import dev.logkv.server.measure.Statistics.Gauge;
import dev.logkv.server.node.PubSub;
import dev.logkv.server.node.Stores;
import dev.logkv.server.node.Tracking;
import dev.logkv.server.rank.RankCache;
import dev.logkv.server.resp.Text;
import dev.logkv.server.script.Scripts;
import dev.logkv.server.search.index.Catalog;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code INFO}. Fields of Redis that have no counterpart in this server are left out. */
public final class InfoCommand {

    private record Section(String title, boolean isDefault, BiConsumer<Call, Report> writer) {}

    private static final int RUN_ID_BYTES = 20;
    private static final Section MODULES =
            new Section("Modules", true, (_, report) -> Modules.describe(report));

    private final Clients clients;
    private final Tracking tracking;
    private final RankCache ranks;
    private final PubSub pubSub;
    private final CommandTable commands;
    private final @Nullable Scripts scripts;
    private final Statistics statistics;
    private final Deployment deployment;
    private final PersistenceCommands persistence;
    private final long startNanos = System.nanoTime();
    private final byte[] runId = new byte[RUN_ID_BYTES];
    private final List<Section> sections =
            List.of(
                    new Section("Server", true, this::server),
                    new Section("Clients", true, (_, report) -> clients(report)),
                    new Section("Memory", true, (_, report) -> memory(report)),
                    new Section("Persistence", true, (_, report) -> persistence(report)),
                    new Section("Stats", true, (_, report) -> stats(report)),
                    new Section("Replication", true, (_, report) -> replication(report)),
                    new Section("CPU", true, (_, report) -> ProcessUsage.cpu(report)),
                    MODULES,
                    new Section("Commandstats", false, (_, report) -> commands(report)),
                    new Section("Errorstats", true, (_, report) -> errors(report)),
                    new Section("Latencystats", false, (_, report) -> latencies(report)),
                    new Section("Cluster", true, (_, report) -> cluster(report)),
                    new Section("Store", true, (_, report) -> store(report)),
                    new Section("Search", false, this::search),
                    new Section("Keyspace", true, this::keyspace));

    public InfoCommand(
            Statistics statistics,
            Clients clients,
            Tracking tracking,
            RankCache ranks,
            PubSub pubSub,
            CommandTable commands,
            @Nullable Scripts scripts,
            PersistenceCommands persistence,
            Deployment deployment) {
        this.clients = clients;
        this.tracking = tracking;
        this.ranks = ranks;
        this.pubSub = pubSub;
        this.commands = commands;
        this.scripts = scripts;
        this.persistence = persistence;
        this.statistics = statistics;
        this.deployment = deployment;
        new SplittableRandom().nextBytes(runId);
    }

    public static void declare(CommandTable table, Receiver<InfoCommand> self) {
        Rows group = table.group(Group.SERVER);
        group.node("info", -1, "[section [section ...]]")
                .noKeys()
                .dangerous(IN_SCRIPTS, REPORTS_STATISTICS, HANDSHAKE)
                .runs(self, InfoCommand::run);
    }

    private void run(Call call) {
        Set<String> wanted =
                IntStream.range(1, call.count())
                        .mapToObj(call::keyword)
                        .collect(Collectors.toSet());
        boolean all = wanted.contains("ALL") || wanted.contains("EVERYTHING");
        boolean defaults = wanted.isEmpty() || wanted.contains("DEFAULT");
        var text = new StringBuilder();
        for (Section section : sections) {
            if (section.equals(MODULES) && !commands.hasJson()) {
                continue;
            }
            if (all
                    || (defaults && section.isDefault())
                    || wanted.contains(section.title().toUpperCase(Locale.ROOT))) {
                text.append(text.isEmpty() ? "# " : "\r\n# ")
                        .append(section.title())
                        .append("\r\n");
                section.writer().accept(call, new Report(text));
            }
        }
        call.reply().verbatim(Text.utf8(text.toString()));
    }

    private void server(Call call, Report report) {
        Duration uptime = Duration.ofNanos(System.nanoTime() - startNanos);
        report.add("redis_version", ConnectionCommands.REDIS_VERSION);
        report.add("logkv_version", version());
        report.add("redis_mode", Replication.mode(deployment));
        report.add(
                "os",
                Stream.of("os.name", "os.version", "os.arch")
                        .map(System::getProperty)
                        .collect(Collectors.joining(" ")));
        report.add("arch_bits", Long.SIZE);
        report.add("java_version", Runtime.version());
        report.add("process_id", ProcessHandle.current().pid());
        report.add("run_id", HexFormat.of().formatHex(runId));
        report.add("tcp_port", deployment.address().get().getPort());
        report.add("server_time_usec", call.now() * 1000);
        report.add("uptime_in_seconds", uptime.toSeconds());
        report.add("uptime_in_days", uptime.toDays());
        report.add("config_file", "");
        report.add("io_threads_active", deployment.ioThreads() > 1 ? 1 : 0);
    }

    /** Returns the version, from the module's descriptor or, on the class path, the manifest. */
    public static String version() {
        var module = InfoCommand.class.getModule().getDescriptor();
        String version =
                module == null
                        ? InfoCommand.class.getPackage().getImplementationVersion()
                        : module.rawVersion().orElse(null);
        return Objects.requireNonNullElse(version, "unknown");
    }

    private void clients(Report report) {
        for (Gauge gauge : Gauge.values()) {
            report.add(gauge, statistics.get(gauge));
        }
        report.add("maxclients", clients.countMax());
        report.add(
                "pubsub_clients",
                clients.all().stream().filter(client -> client.session().isSubscribed()).count());
        report.add("tracking_clients", tracking.clientCount());
    }

    private void memory(Report report) {
        Samples samples = statistics.samples();
        long used = samples.readHeapBytes();
        report.addBytes("used_memory", used);
        report.addBytes("used_memory_peak", samples.heapBytesMax());
        report.add(
                "used_memory_peak_perc",
                String.format(Locale.ROOT, "%.2f%%", 100.0 * used / samples.heapBytesMax()));
        ProcessUsage.memory(report);
        report.add("mem_clients_normal", clients.bufferedBytes());
        report.add("mem_rank_trees", ranks.bytes());
        report.addBytes("heap_max", Runtime.getRuntime().maxMemory());
        report.addBytes("used_memory_lua", scripts == null ? 0 : scripts.usedBytes());
        report.add("used_memory_vm_functions", scripts == null ? 0 : scripts.functionBytes());
        report.add("number_of_cached_scripts", scripts == null ? 0 : scripts.count());
        report.addBytes("maxmemory", 0);
        report.add("maxmemory_policy", deployment.diskBound().policy().label());
        report.add("max_disk_bytes", deployment.diskBound().bytesMax());
        report.add("max_disk_live_bytes", deployment.diskBound().liveBytes());
    }

    private void persistence(Report report) {
        report.add("loading", deployment.isLoading() ? 1 : 0);
        report.add("async_loading", 0);
        persistence.writeInfo(report);
        boolean canWrite =
                headroomBytes().isPresent()
                        && deployment.stores().all().stream()
                                .allMatch(store -> store.stats().readOnlyReason().isEmpty());
        report.add("aof_last_write_status", canWrite ? "ok" : "err");
        report.add("aof_enabled", 1);
        report.add("aof_rewrite_scheduled", 0);
        deployment.backups().writeInfo(report);
    }

    private void stats(Report report) {
        for (Counter counter : Counter.values()) {
            report.add(counter, statistics.get(counter));
        }
        Samples.Rates rates = statistics.samples().rates();
        report.add("instantaneous_ops_per_sec", Math.round(rates.commands()));
        report.addDecimal("instantaneous_input_kbps", rates.inputBytes() / 1024);
        report.addDecimal("instantaneous_output_kbps", rates.outputBytes() / 1024);
        report.add("total_forks", 0);
        report.add("latest_fork_usec", 0);
        report.add("pubsub_channels", pubSub.channels().names().size());
        report.add("pubsub_patterns", pubSub.patterns().names().size());
        report.add("pubsubshard_channels", pubSub.shardChannels().names().size());
        report.add("tracking_total_keys", tracking.table().keys());
        report.add("tracking_total_items", tracking.table().items());
        report.add("tracking_total_prefixes", tracking.prefixCount());
    }

    private void replication(Report report) {
        Replication.of(deployment).writeInfo(report);
    }

    private void cluster(Report report) {
        report.add("cluster_enabled", deployment.redirects() ? 1 : 0);
    }

    private void commands(Report report) {
        for (Command command : commands.all()) {
            long calls = statistics.get(command, CommandCounter.CALLS);
            long rejected = statistics.get(command, CommandCounter.REJECTED_CALLS);
            long nanos = statistics.get(command, CommandCounter.NANOS);
            if (calls + rejected > 0) {
                report.add(
                        "cmdstat_" + command.name(),
                        String.format(
                                Locale.ROOT,
                                "calls=%d,usec=%d,usec_per_call=%.2f,rejected_calls=%d,failed_calls=%d",
                                calls,
                                nanos / 1000,
                                nanos / 1000.0 / Math.max(calls, 1),
                                rejected,
                                statistics.get(command, CommandCounter.FAILED_CALLS)));
            }
        }
    }

    private void latencies(Report report) {
        for (Command command : commands.all()) {
            Histogram durations = statistics.histogram(command);
            if (durations != null) {
                long[] counts = durations.counts();
                report.add(
                        "latency_percentiles_usec_" + command.name(),
                        String.format(
                                Locale.ROOT,
                                "p50=%.3f,p99=%.3f,p99.9=%.3f",
                                Histogram.quantile(counts, 0.5) / 1e3,
                                Histogram.quantile(counts, 0.99) / 1e3,
                                Histogram.quantile(counts, 0.999) / 1e3));
            }
        }
    }

    private void errors(Report report) {
        statistics
                .errors()
                .forEach((code, count) -> report.add("errorstat_" + code, "count=" + count));
    }

    /**
     * Writes the Store section. A cluster node sums the values of its replicas, but reports the
     * minimum headroom (usable disk space), because the replicas share a disk.
     */
    private void store(Report report) {
        List<LogKV> stores = deployment.stores().all();
        List<Stats> all = stores.stream().map(LogKV::stats).toList();
        BiConsumer<String, ToLongFunction<Stats>> sum =
                (field, value) -> report.add(field, all.stream().mapToLong(value).sum());
        sum.accept("store_read_only", stats -> stats.readOnlyReason().isPresent() ? 1 : 0);
        sum.accept("store_corrupt_files", stats -> stats.corruptFiles().size());
        sum.accept("store_sequence", Stats::sequence);
        sum.accept("store_buckets", Stats::buckets);
        sum.accept("store_disk_bytes", Stats::diskBytes);
        sum.accept("store_reclaimable_bytes", Stats::reclaimableBytes);
        sum.accept("store_log_bytes", Stats::logBytes);
        sum.accept("store_table_bytes", stats -> stats.tree().bytes());
        report.addDecimal("store_compression_ratio", Stores.compressionRatio(all));
        if (!deployment.isLoading()) {
            headroomBytes().ifPresent(bytes -> report.add("store_headroom_bytes", bytes));
        }
        sum.accept("store_unsynced_bytes", Stats::unsyncedBytes);
        sum.accept("store_syncs", Stats::syncs);
        sum.accept("store_flushes", stats -> stats.tree().flushes());
        sum.accept("store_compaction_steps", stats -> stats.tree().mergeSteps());
        double appended = 0;
        double written = 0;
        for (Stats stats : all) {
            appended += stats.tree().appendedBytes();
            written += stats.tree().appendedBytes() * stats.tree().writeAmplification();
        }
        report.addDecimal("store_write_amplification", appended == 0 ? 0 : written / appended);
        cache(report, Stores.cache(all));
        CompactionStatus compaction = deployment.compactions().status();
        report.add("manual_compaction_state", compaction.state().label());
        CompactionCommands.numbers(compaction)
                .forEach((name, number) -> report.add("manual_compaction_" + name, number));
    }

    /**
     * Returns the disk space left for writes, or empty after an I/O error. The error is not thrown,
     * because some clients cannot connect if {@code INFO} fails.
     */
    private OptionalLong headroomBytes() {
        try {
            return OptionalLong.of(
                    deployment.stores().all().stream()
                            .mapToLong(LogKV::headroomBytes)
                            .min()
                            .orElse(0));
        } catch (LogKVException.Io _) {
            return OptionalLong.empty();
        }
    }

    private static void cache(Report report, Stats.Cache cache) {
        Latency reads = cache.diskReads();
        report.add("store_cache_hits", cache.hits());
        report.add("store_cache_misses", cache.misses());
        report.add("store_cache_bytes", cache.bytes());
        report.add("store_cache_capacity_bytes", cache.capacityBytes());
        report.add("store_compressor_bytes", cache.compressorBytes());
        report.add("store_disk_reads", reads.count());
        report.add("store_disk_reads_in_flight", cache.diskReadsInFlight());
        report.add("store_disk_read_usec", reads.totalNanos() / 1000);
        report.add("store_disk_read_p50_usec", reads.percentile(50) / 1000);
        report.add("store_disk_read_p99_usec", reads.percentile(99) / 1000);
    }

    private void keyspace(Call call, Report report) {
        for (int index = 0; index < call.keyspace().databaseCount(); index++) {
            database(report, index, counts(call, index));
        }
    }

    private void search(Call call, Report report) {
        Keyspace keyspace = call.keyspace();
        if (deployment.cluster() == null) {
            IntStream databases = IntStream.range(0, keyspace.databaseCount());
            report.add(
                    "search_number_of_indexes",
                    databases.map(index -> Catalog.of(keyspace.database(index)).size()).sum());
        }
    }

    private List<Database.Counts> counts(Call call, int database) {
        return deployment.cluster() == null
                ? List.of(call.keyspace().database(database).counts())
                : deployment.stores().replicas().stream()
                        .map(replica -> Stores.counts(replica, database))
                        .toList();
    }

    /** Writes a non-empty database's line. {@code avg_ttl} is always 0, Redis's "no estimate". */
    private static void database(Report report, int index, List<Database.Counts> parts) {
        long keys = parts.stream().mapToLong(Database.Counts::keys).sum();
        long expiring = parts.stream().mapToLong(Database.Counts::expiring).sum();
        long hashes = parts.stream().mapToLong(Database.Counts::withFieldDeadlines).sum();
        if (keys > 0) {
            String subexpiry = hashes == 0 ? "" : ",subexpiry=" + hashes;
            report.add(
                    "db" + index,
                    "keys=" + keys + ",expires=" + expiring + ",avg_ttl=0" + subexpiry);
        }
    }
}
