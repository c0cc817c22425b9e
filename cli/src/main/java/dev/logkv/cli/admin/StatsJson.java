package dev.logkv.cli.admin;

import dev.logkv.Compression;
import dev.logkv.FeedInfo;
import dev.logkv.Stats;
import dev.logkv.cli.option.CompressionArgument;
import dev.logkv.engine.tool.BackupHold;
import java.io.StringWriter;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Formats the output of {@code stats --json}. */
final class StatsJson {

    private StatsJson() {}

    /** Returns one JSON object whose members are named after the components of {@link Stats}. */
    static String of(
            Stats stats,
            Compression compression,
            List<String> buckets,
            List<FeedInfo> feeds,
            List<BackupHold> holds) {
        var text = new StringWriter();
        try (JsonGenerator json =
                new JsonFactory().createGenerator(ObjectWriteContext.empty(), text)) {
            json.writeStartObject();
            json.writeNumberProperty("sequence", stats.sequence());
            json.writeArrayPropertyStart("buckets");
            buckets.forEach(json::writeString);
            json.writeEndArray();
            json.writeNumberProperty("entries", stats.entries());
            json.writeNumberProperty("logBytes", stats.logBytes());
            json.writeNumberProperty("diskBytes", stats.diskBytes());
            json.writeNumberProperty("reclaimableBytes", stats.reclaimableBytes());
            json.writeNumberProperty("freeBytes", stats.freeBytes());
            json.writeNumberProperty("indexBytes", stats.indexBytes());
            json.writeNumberProperty("memoryBudget", stats.memoryBudget());
            json.writeNumberProperty("unsyncedBytes", stats.unsyncedBytes());
            json.writeNumberProperty("syncs", stats.syncs());
            json.writeNumberProperty("syncedWrites", stats.syncedWrites());
            json.writeNumberProperty("refusedWrites", stats.refusedWrites());
            json.writeNumberProperty("rollStallMicrosMax", stats.rollStallMicrosMax());
            json.writeNumberProperty("snapshots", stats.snapshots());
            json.writeNumberProperty("oldestSnapshotAgeMillis", stats.oldestSnapshotAgeMillis());
            json.writeNumberProperty("cursors", stats.cursors());
            json.writeNumberProperty("oldestCursorAgeMillis", stats.oldestCursorAgeMillis());
            json.writeArrayPropertyStart("segments");
            stats.segments().forEach(segment -> write(json, segment));
            json.writeEndArray();
            json.writeStringProperty("compression", CompressionArgument.name(compression));
            write(json, stats.tree());
            write(json, stats.cache());
            json.writeArrayPropertyStart("tasks");
            stats.tasks().forEach(task -> write(json, task));
            json.writeEndArray();
            json.writeArrayPropertyStart("feeds");
            feeds.forEach(feed -> write(json, feed));
            json.writeEndArray();
            json.writeArrayPropertyStart("backups");
            holds.forEach(hold -> write(json, hold));
            json.writeEndArray();
            json.writeArrayPropertyStart("corruptFiles");
            stats.corruptFiles().forEach(file -> write(json, file));
            json.writeEndArray();
            stats.readOnlyReason()
                    .ifPresent(reason -> json.writeStringProperty("readOnlyReason", reason));
            json.writeEndObject();
        }
        return text.toString();
    }

    private static void write(JsonGenerator json, Stats.Cache cache) {
        json.writeObjectPropertyStart("cache");
        json.writeNumberProperty("hits", cache.hits());
        json.writeNumberProperty("misses", cache.misses());
        json.writeNumberProperty("bytes", cache.bytes());
        json.writeNumberProperty("capacityBytes", cache.capacityBytes());
        json.writeNumberProperty("compressorBytes", cache.compressorBytes());
        json.writeNumberProperty("diskReadsInFlight", cache.diskReadsInFlight());
        json.writeObjectPropertyStart("diskReads");
        json.writeNumberProperty("count", cache.diskReads().count());
        json.writeNumberProperty("totalNanos", cache.diskReads().totalNanos());
        json.writeNumberProperty("maxNanos", cache.diskReads().maxNanos());
        json.writeEndObject();
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Stats.CorruptFile file) {
        json.writeStartObject();
        json.writeStringProperty("file", file.file());
        json.writeNumberProperty("offset", file.offset());
        json.writeStringProperty("problem", file.problem());
        json.writeArrayPropertyStart("ranges");
        for (Stats.CorruptRange lost : file.ranges()) {
            json.writeStartObject();
            json.writeStringProperty("bucket", lost.bucket());
            writeBound(json, "fromHex", lost.range().from());
            writeBound(json, "toHex", lost.range().to());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void writeBound(JsonGenerator json, String name, byte @Nullable [] key) {
        if (key != null) {
            json.writeStringProperty(name, HexFormat.of().formatHex(key));
        }
    }

    private static void write(JsonGenerator json, BackupHold hold) {
        json.writeStartObject();
        json.writeStringProperty("repository", hold.repository());
        json.writeNumberProperty("keptBytes", hold.keptBytes());
        json.writeStringProperty("moved", hold.moved().toString());
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, FeedInfo feed) {
        json.writeStartObject();
        json.writeStringProperty("name", feed.name());
        json.writeNumberProperty("sequence", feed.sequence());
        json.writeNumberProperty("behindBytes", feed.behindBytes());
        json.writeNumberProperty("keptBytes", feed.keptBytes());
        json.writeStringProperty("acknowledged", feed.acknowledged().toString());
        json.writeBooleanProperty("isLost", feed.isLost());
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Stats.SegmentStats segment) {
        json.writeStartObject();
        json.writeStringProperty("file", segment.file());
        json.writeNumberProperty("capacityBytes", segment.capacityBytes());
        json.writeNumberProperty("usedBytes", segment.usedBytes());
        json.writeNumberProperty("entries", segment.entries());
        json.writeNumberProperty("indexBytes", segment.indexBytes());
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Stats.ValueSegmentStats segment) {
        json.writeStartObject();
        json.writeStringProperty("file", segment.file());
        json.writeNumberProperty("bytes", segment.bytes());
        json.writeNumberProperty("liveBytes", segment.liveBytes());
        json.writeNumberProperty("values", segment.values());
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Stats.TreeStats tree) {
        json.writeObjectPropertyStart("tree");
        json.writeArrayPropertyStart("levels");
        tree.levels().forEach(level -> write(json, level));
        json.writeEndArray();
        json.writeArrayPropertyStart("valueSegments");
        tree.valueSegments().forEach(segment -> write(json, segment));
        json.writeEndArray();
        json.writeNumberProperty("compressionRatio", tree.compressionRatio());
        json.writeNumberProperty("releasableBytes", tree.releasableBytes());
        json.writeNumberProperty("flushes", tree.flushes());
        json.writeNumberProperty("flushedBytes", tree.flushedBytes());
        json.writeNumberProperty("mergeSteps", tree.mergeSteps());
        json.writeNumberProperty("mergeWrittenBytes", tree.mergeWrittenBytes());
        json.writeNumberProperty("appendedBytes", tree.appendedBytes());
        json.writeNumberProperty("debt", tree.debt());
        json.writeNumberProperty("pausedMicros", tree.pausedMicros());
        json.writeNumberProperty("stoppedMicros", tree.stoppedMicros());
        json.writeNumberProperty("stopMicrosMax", tree.stopMicrosMax());
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Stats.LevelStats level) {
        json.writeStartObject();
        json.writeNumberProperty("level", level.level());
        json.writeBooleanProperty("bottom", level.bottom());
        json.writeNumberProperty("runs", level.runs());
        json.writeNumberProperty("tables", level.tables());
        json.writeNumberProperty("bytes", level.bytes());
        json.writeNumberProperty("liveBytes", level.liveBytes());
        json.writeNumberProperty("entries", level.entries());
        json.writeNumberProperty("tombstones", level.tombstones());
        json.writeNumberProperty("uncompressedBytes", level.uncompressedBytes());
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Stats.TaskStats task) {
        json.writeStartObject();
        json.writeStringProperty("name", task.name());
        json.writeStringProperty("state", task.state());
        json.writeNumberProperty("runs", task.runs());
        json.writeNumberProperty("failures", task.failures());
        task.lastFailure().ifPresent(failure -> json.writeStringProperty("lastFailure", failure));
        json.writeEndObject();
    }
}
