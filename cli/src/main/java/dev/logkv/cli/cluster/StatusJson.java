package dev.logkv.cli.cluster;

import dev.logkv.server.health.Diagnosis;
import dev.logkv.server.spi.Topology.Copy;
import dev.logkv.server.spi.Topology.Member;
import dev.logkv.server.spi.Topology.Shard;
import java.io.StringWriter;
import java.util.List;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Formats the output of {@code cluster status --json}. */
final class StatusJson {

    private StatusJson() {}

    /** Returns one JSON object. Unknown values are omitted. */
    static String of(ClusterStatus status) {
        var diagnosis = status.diagnose();
        var text = new StringWriter();
        try (JsonGenerator json =
                new JsonFactory().createGenerator(ObjectWriteContext.empty(), text)) {
            json.writeStartObject();
            json.writeStringProperty("id", status.id());
            json.writeNumberProperty("version", status.version());
            json.writeStringProperty("self", status.self());
            json.writeStringProperty("health", diagnosis.verdict().label());
            writeArray(
                    json,
                    "warnings",
                    diagnosis.warnings(),
                    warning -> json.writeString(warning.text()));
            if (!diagnosis.advice().isEmpty()) {
                writeArray(json, "advice", diagnosis.advice(), json::writeString);
            }
            writeArray(json, "members", status.members(), member -> write(json, member, diagnosis));
            writeArray(json, "shards", status.shards(), shard -> write(json, shard));
            json.writeEndObject();
        }
        return text.toString();
    }

    private static void write(JsonGenerator json, Member member, Diagnosis diagnosis) {
        json.writeStartObject();
        json.writeStringProperty("id", member.id());
        json.writeStringProperty("host", member.address().host());
        json.writeNumberProperty("port", member.address().port());
        json.writeNumberProperty("raftPort", member.address().raftPort());
        json.writeBooleanProperty("reachable", member.isReachable());
        json.writeBooleanProperty("leaving", member.isLeaving());
        if (!member.zone().isEmpty()) {
            json.writeStringProperty("zone", member.zone());
        }
        if (member.isReachable()) {
            json.writeNumberProperty("headroomBytes", member.headroomBytes());
            json.writeNumberProperty("clockOffsetMillis", diagnosis.clockOffsetMillis(member));
            json.writeNumberProperty("fsyncMillis", member.fsyncMillis());
        }
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Shard shard) {
        json.writeStartObject();
        json.writeNumberProperty("index", shard.index());
        json.writeNumberProperty("firstSlot", shard.firstSlot());
        json.writeNumberProperty("lastSlot", shard.lastSlot());
        json.writeNumberProperty("term", shard.term());
        if (shard.leader() != null) {
            json.writeStringProperty("leader", shard.leader());
        }
        json.writeBooleanProperty("settled", shard.isSettled());
        if (shard.isSplitting()) {
            json.writeNumberProperty("splitProgress", shard.splitProgress());
        }
        writeArray(json, "assigned", shard.assigned(), json::writeString);
        writeArray(json, "replicas", shard.copies(), copy -> write(json, copy));
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Copy copy) {
        json.writeStartObject();
        json.writeStringProperty("member", copy.member());
        json.writeStringProperty("role", ClusterStatus.label(copy.role()));
        json.writeNumberProperty("applied", copy.appliedIndex());
        json.writeNumberProperty("lag", copy.lag());
        json.writeNumberProperty("bytes", copy.bytes());
        json.writeNumberProperty("snapshotBytes", copy.snapshotBytes());
        json.writeBooleanProperty("current", copy.isCurrent());
        json.writeEndObject();
    }

    private static <T> void writeArray(
            JsonGenerator json, String name, List<T> elements, Consumer<T> writer) {
        json.writeArrayPropertyStart(name);
        elements.forEach(writer);
        json.writeEndArray();
    }
}
