package dev.logkv.cli.cluster;

import dev.logkv.cli.cluster.ClusterStatus.Copy;
import dev.logkv.cli.cluster.ClusterStatus.Member;
import dev.logkv.cli.cluster.ClusterStatus.Shard;
import java.io.StringWriter;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Formats the output of {@code cluster status --json}. */
final class StatusJson {

    private StatusJson() {}

    /** Returns one JSON object. Unknown values are omitted. */
    static String of(ClusterStatus status) {
        var diagnosis = new Diagnosis(status);
        var text = new StringWriter();
        try (JsonGenerator json =
                new JsonFactory().createGenerator(ObjectWriteContext.empty(), text)) {
            json.writeStartObject();
            json.writeStringProperty("id", status.id());
            json.writeNumberProperty("version", status.version());
            json.writeStringProperty("self", status.self());
            json.writeStringProperty("health", diagnosis.health().name().toLowerCase(Locale.ROOT));
            writeArray(json, "warnings", diagnosis.warnings(), json::writeString);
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
        json.writeNumberProperty("raftPort", member.raftPort());
        json.writeBooleanProperty("reachable", member.isReachable());
        json.writeBooleanProperty("leaving", member.isLeaving());
        if (member.isReachable()) {
            json.writeNumberProperty("headroomBytes", member.headroomBytes());
            json.writeNumberProperty("clockOffsetMillis", diagnosis.clockOffsetMillis(member));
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
        writeArray(json, "assigned", shard.assigned(), json::writeString);
        writeArray(json, "replicas", shard.copies(), copy -> write(json, copy));
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Copy copy) {
        json.writeStartObject();
        json.writeStringProperty("member", copy.member());
        json.writeStringProperty("role", copy.role());
        json.writeNumberProperty("applied", copy.applied());
        json.writeNumberProperty("lag", copy.lag());
        json.writeNumberProperty("bytes", copy.bytes());
        json.writeNumberProperty("snapshotBytes", copy.snapshotBytes());
        json.writeEndObject();
    }

    private static <T> void writeArray(
            JsonGenerator json, String name, List<T> elements, Consumer<T> writer) {
        json.writeArrayPropertyStart(name);
        elements.forEach(writer);
        json.writeEndArray();
    }
}
