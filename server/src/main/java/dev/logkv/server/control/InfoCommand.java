package dev.logkv.server.control;

import dev.logkv.Stats;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Group;
import dev.logkv.server.executor.Executor;
import dev.logkv.server.executor.Statistics;
import dev.logkv.server.executor.Statistics.CommandCounter;
import dev.logkv.server.executor.Statistics.Counter;
import dev.logkv.server.executor.Statistics.Gauge;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.resp.Text;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** {@code INFO}. Fields of Redis that have no counterpart in this server are left out. */
public final class InfoCommand {

    private record Section(String title, boolean isDefault, BiConsumer<Call, Report> writer) {}

    /** The text of the reply. */
    private record Report(StringBuilder text) {
        void add(String field, Object value) {
            text.append(field).append(':').append(value).append("\r\n");
        }

        void add(Enum<?> field, long value) {
            add(field.name().toLowerCase(Locale.ROOT), value);
        }

        void addBytes(String field, long bytes) {
            add(field, bytes);
            int exponent = (63 - Long.numberOfLeadingZeros(bytes | 1)) / 10;
            add(
                    field + "_human",
                    exponent == 0
                            ? bytes + "B"
                            : decimal((double) bytes / (1L << (10 * exponent)))
                                    + "BKMGTPE".charAt(exponent));
        }
    }

    private static final int RUN_ID_BYTES = 20;

    /** Linux's {@code USER_HZ}. */
    private static final double TICKS_PER_SECOND = 100;

    private final Executor executor;
    private final Statistics statistics;
    private final Node node;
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
                    new Section("CPU", true, (_, report) -> cpu(report)),
                    new Section("Commandstats", false, (_, report) -> commands(report)),
                    new Section("Errorstats", true, (_, report) -> errors(report)),
                    new Section("Cluster", true, (_, report) -> report.add("cluster_enabled", 0)),
                    new Section("Store", true, (_, report) -> store(report)),
                    new Section("Keyspace", true, InfoCommand::keyspace));

    private InfoCommand(Executor executor, Node node) {
        this.executor = executor;
        this.statistics = executor.statistics();
        this.node = node;
        executor.keyspace().random().nextBytes(runId);
    }

    public static void declare(Executor executor, Node node) {
        executor.commands()
                .group(Group.SERVER)
                .node("info", -1, "[section [section ...]]", new InfoCommand(executor, node)::run);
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
        report.add("redis_mode", "standalone");
        report.add(
                "os",
                Stream.of("os.name", "os.version", "os.arch")
                        .map(System::getProperty)
                        .collect(Collectors.joining(" ")));
        report.add("arch_bits", Long.SIZE);
        report.add("java_version", Runtime.version());
        report.add("process_id", ProcessHandle.current().pid());
        report.add("run_id", HexFormat.of().formatHex(runId));
        report.add("tcp_port", node.address().get().getPort());
        report.add("server_time_usec", call.now() * 1000);
        report.add("uptime_in_seconds", uptime.toSeconds());
        report.add("uptime_in_days", uptime.toDays());
    }

    /** A module has the version in its descriptor, and a jar on the class path in its manifest. */
    private static String version() {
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
        report.add("maxclients", executor.clients().countMax());
        report.add("tracking_clients", executor.tracking().clientCount());
    }

    private static void memory(Report report) {
        Runtime runtime = Runtime.getRuntime();
        report.addBytes("used_memory", runtime.totalMemory() - runtime.freeMemory());
        report.addBytes("heap_max", runtime.maxMemory());
        report.addBytes("maxmemory", 0);
        report.add("maxmemory_policy", "noeviction");
    }

    private static void persistence(Report report) {
        report.add("loading", 0);
        report.add("async_loading", 0);
        report.add("rdb_bgsave_in_progress", 0);
        report.add("aof_enabled", 1);
        report.add("aof_rewrite_in_progress", 0);
        report.add("aof_rewrite_scheduled", 0);
    }

    private void stats(Report report) {
        for (Counter counter : Counter.values()) {
            report.add(counter, statistics.get(counter));
        }
        report.add("evicted_keys", 0);
        report.add("pubsub_channels", executor.pubSub().channels().names().size());
        report.add("pubsub_patterns", executor.pubSub().patterns().names().size());
        report.add("pubsubshard_channels", executor.pubSub().shardChannels().names().size());
        report.add("tracking_total_keys", executor.tracking().table().keys());
        report.add("tracking_total_items", executor.tracking().table().items());
        report.add("tracking_total_prefixes", executor.tracking().prefixCount());
    }

    private static void replication(Report report) {
        report.add("role", "master");
        report.add("connected_slaves", 0);
        report.add("master_repl_offset", 0);
    }

    /** Java reports only the sum of the two times, so they come from Linux's {@code /proc}. */
    private static void cpu(Report report) {
        try {
            String status =
                    Files.readString(Path.of("/proc/self/stat"), StandardCharsets.ISO_8859_1);
            String[] afterName = status.substring(status.lastIndexOf(')') + 2).split(" ");
            report.add("used_cpu_sys", decimal(Long.parseLong(afterName[12]) / TICKS_PER_SECOND));
            report.add("used_cpu_user", decimal(Long.parseLong(afterName[11]) / TICKS_PER_SECOND));
        } catch (IOException _) {
            // On other systems the section is empty.
        }
    }

    private void commands(Report report) {
        for (Command command : executor.commands().all()) {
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

    private void errors(Report report) {
        statistics
                .errors()
                .forEach((code, count) -> report.add("errorstat_" + code, "count=" + count));
    }

    private void store(Report report) {
        if (node.store() == null) {
            return;
        }
        Stats stats = node.store().stats();
        report.add("store_read_only", stats.readOnlyReason().isPresent() ? 1 : 0);
        report.add("store_corrupt_files", stats.corruptFiles().size());
        report.add("store_sequence", stats.sequence());
        report.add("store_buckets", stats.buckets());
        report.add("store_disk_bytes", stats.diskBytes());
        report.add("store_log_bytes", stats.logBytes());
        report.add("store_table_bytes", stats.tree().bytes());
        report.add("store_headroom_bytes", node.store().headroomBytes());
        report.add("store_unsynced_bytes", stats.unsyncedBytes());
        report.add("store_syncs", stats.syncs());
        report.add("store_flushes", stats.tree().flushes());
        report.add("store_compaction_steps", stats.tree().mergeSteps());
        report.add("store_write_amplification", decimal(stats.tree().writeAmplification()));
    }

    /** The average time to live is not estimated, which Redis also reports as 0. */
    private static void keyspace(Call call, Report report) {
        for (int index = 0; index < Keyspace.DATABASES; index++) {
            Database.Counts counts = call.keyspace().database(index).counts();
            if (counts.keys() > 0) {
                report.add(
                        "db" + index,
                        "keys=" + counts.keys() + ",expires=" + counts.expiring() + ",avg_ttl=0");
            }
        }
    }

    private static String decimal(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }
}
