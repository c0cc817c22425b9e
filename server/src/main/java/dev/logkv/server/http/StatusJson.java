package dev.logkv.server.http;

import dev.logkv.server.control.Backups;
import dev.logkv.server.control.CompactionStatus;
import dev.logkv.server.measure.UnsupportedCommands;
import dev.logkv.server.node.SlowLog;
import dev.logkv.server.node.Stores;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.spi.Topology.Copy;
import dev.logkv.server.spi.Topology.Member;
import dev.logkv.server.spi.Topology.Shard;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Locale;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Writes a {@link Status} as JSON, for the page's scripts. Unknown numbers are null. */
final class StatusJson {
    private static final JsonFactory FACTORY = new JsonFactory();

    private final JsonGenerator json;

    private StatusJson(JsonGenerator json) {
        this.json = json;
    }

    static String of(Status status) {
        var text = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            new StatusJson(json).write(status);
        }
        return text.toString();
    }

    private void write(Status status) {
        json.writeStartObject();
        json.writeStringProperty("verdict", status.verdict());
        array("problems", status.problems(), json::writeString);
        array("warnings", status.warnings(), json::writeString);
        object("server", () -> server(status.server(), status.reading()));
        object("last_minute", () -> lastMinute(status));
        object("history", () -> history(status));
        json.writeNumberProperty("slow_threshold_micros", status.slowCommands().thresholdMicros());
        objects("slow_commands", status.slowCommands().entries(), this::slowCommand);
        objects(
                "unsupported_commands",
                status.reading().statistics().unsupported().latest(),
                this::unsupportedCommand);
        if (status.compaction().state() != CompactionStatus.State.NONE) {
            object("compaction", () -> compaction(status.compaction()));
        }
        Backups.Summary backup = status.backup();
        if (backup != null) {
            object("backup", () -> backup(backup));
        }
        Topology topology = status.reading().topology();
        if (topology != null) {
            object("cluster", () -> cluster(topology));
        }
        json.writeEndObject();
    }

    private void server(Status.Server server, Reading reading) {
        json.writeStringProperty("version", server.version());
        json.writeStringProperty("address", server.address());
        json.writeNumberProperty("uptime_seconds", server.uptimeSeconds());
        json.writeBooleanProperty("syncs", server.syncs());
        count("keys", server.keys());
        count("clients", (long) reading.get(Quantity.CLIENTS));
        count("blocked_clients", (long) reading.get(Quantity.BLOCKED_CLIENTS));
        count("heap_bytes", (long) reading.get(Quantity.HEAP_BYTES));
        count("heap_bytes_max", Runtime.getRuntime().maxMemory());
        count("disk_bytes", (long) reading.get(Quantity.DISK_BYTES));
        count("reclaimable_bytes", (long) reading.get(Quantity.RECLAIMABLE_BYTES));
        json.writeNumberProperty(
                "compression_ratio", (float) Stores.compressionRatio(reading.stores()));
        count("headroom_bytes", server.headroomBytes());
    }

    private void lastMinute(Status status) {
        Interval minute = status.lastMinute();
        for (Series series : Series.values()) {
            json.writeName(name(series));
            number(minute == null ? Float.NaN : (float) series.of(minute));
        }
    }

    /**
     * Writes the chart data. Times derive from the monotonic clock, so they ascend even if the
     * system clock jumps.
     */
    private void history(Status status) {
        long millis = System.currentTimeMillis();
        long nanos = System.nanoTime();
        json.writeNumberProperty("seconds", status.range().seconds);
        json.writeNumberProperty("step_seconds", status.range().stepSeconds);
        json.writeNumberProperty("end_millis", millis);
        array(
                "millis",
                status.points(),
                point -> json.writeNumber(millis - (nanos - point.nanos) / 1_000_000));
        for (Series series : Series.values()) {
            array(name(series), status.points(), point -> number(point.get(series)));
        }
    }

    private void slowCommand(SlowLog.Entry entry) {
        json.writeNumberProperty("millis", entry.epochSeconds() * 1000);
        json.writeNumberProperty("micros", entry.micros());
        json.writeStringProperty("command", Printable.command(entry.arguments()));
        json.writeStringProperty("address", entry.address());
        json.writeStringProperty("client_name", Printable.of(entry.clientName()));
    }

    private void unsupportedCommand(UnsupportedCommands.Entry entry) {
        json.writeStringProperty("name", Printable.of(Text.bytes(entry.name())));
        json.writeNumberProperty("calls", entry.calls());
        json.writeNumberProperty("millis", entry.millis());
        json.writeStringProperty("address", entry.address());
    }

    private void compaction(CompactionStatus compaction) {
        json.writeStringProperty("state", compaction.state().label());
        json.writeStringProperty(
                "scope", Printable.of(compaction.scope().getBytes(StandardCharsets.UTF_8)));
        count("stores_done", compaction.storesDone());
        count("stores_total", compaction.storesTotal());
        count("done_bytes", compaction.doneBytes());
        count("total_bytes", compaction.totalBytes());
        count("elapsed_millis", compaction.elapsedMillis());
        json.writeStringProperty("error", compaction.error());
    }

    private void backup(Backups.Summary backup) {
        json.writeStringProperty("location", backup.location());
        count("stores", backup.stores());
        count("pending_stores", backup.pending());
        json.writeNumberProperty("lag_seconds", backup.lagSeconds());
        count("uploaded_bytes", backup.uploadedBytes());
        count("failures", backup.failures());
    }

    private void cluster(Topology topology) {
        json.writeStringProperty("self", topology.self());
        objects("members", topology.members(), this::member);
        objects("shards", topology.shards(), this::shard);
    }

    private void member(Member member) {
        json.writeStringProperty("id", member.id());
        json.writeStringProperty("address", member.address().forClients());
        json.writeBooleanProperty("reachable", member.isReachable());
        json.writeBooleanProperty("leaving", member.isLeaving());
        json.writeStringProperty("zone", member.zone());
        count("fsync_millis", member.isReachable() ? member.fsyncMillis() : -1);
        count("headroom_bytes", member.isReachable() ? member.headroomBytes() : -1);
    }

    private void shard(Shard shard) {
        json.writeNumberProperty("index", shard.index());
        json.writeNumberProperty("first_slot", shard.firstSlot());
        json.writeNumberProperty("last_slot", shard.lastSlot());
        json.writeNumberProperty("term", shard.term());
        json.writeStringProperty("leader", shard.leader());
        json.writeBooleanProperty("settled", shard.isSettled());
        objects("replicas", shard.copies(), this::replica);
    }

    private void replica(Copy copy) {
        json.writeStringProperty("member", copy.member());
        json.writeStringProperty("role", name(copy.role()));
        json.writeBooleanProperty("current", copy.isCurrent());
        count("lag", copy.appliedIndex() < 0 ? -1 : copy.lag());
        count("bytes", copy.bytes());
        count("snapshot_bytes", copy.snapshotBytes());
    }

    private void count(String name, long value) {
        if (value < 0 || value == Long.MAX_VALUE) {
            json.writeNullProperty(name);
        } else {
            json.writeNumberProperty(name, value);
        }
    }

    private void number(float value) {
        if (Float.isFinite(value)) {
            json.writeNumber(value);
        } else {
            json.writeNull();
        }
    }

    private void object(String name, Runnable members) {
        json.writeObjectPropertyStart(name);
        members.run();
        json.writeEndObject();
    }

    private <T> void array(String name, Collection<T> items, Consumer<T> writer) {
        json.writeArrayPropertyStart(name);
        items.forEach(writer);
        json.writeEndArray();
    }

    private <T> void objects(String name, Collection<T> items, Consumer<T> members) {
        array(
                name,
                items,
                item -> {
                    json.writeStartObject();
                    members.accept(item);
                    json.writeEndObject();
                });
    }

    private static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
