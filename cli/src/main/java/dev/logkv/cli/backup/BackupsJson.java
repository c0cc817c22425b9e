package dev.logkv.cli.backup;

import dev.logkv.Backup;
import java.io.StringWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Formats the output of {@code backups --json}. */
final class BackupsJson {

    private BackupsJson() {}

    /**
     * Returns one JSON object whose members are named after the components of {@link
     * Backup.Listing} and {@link Backup.Verified}.
     */
    static String of(Backup.Listing listing, Backup.@Nullable Verified verified) {
        var text = new StringWriter();
        try (JsonGenerator json =
                new JsonFactory().createGenerator(ObjectWriteContext.empty(), text)) {
            json.writeStartObject();
            json.writeArrayPropertyStart("backups");
            listing.backups().forEach(backup -> write(backup, json));
            json.writeEndArray();
            json.writeArrayPropertyStart("spans");
            listing.spans().forEach(span -> write(span, json));
            json.writeEndArray();
            json.writeArrayPropertyStart("problems");
            (verified == null ? listing.damaged() : verified.problems())
                    .forEach(problem -> write(problem, json));
            json.writeEndArray();
            if (verified != null) {
                json.writeNumberProperty("files", verified.files());
                json.writeNumberProperty("bytes", verified.bytes());
                write("sound", verified.sound(), json);
            }
            json.writeEndObject();
        }
        return text.toString();
    }

    private static void write(Backup.Entry backup, JsonGenerator json) {
        json.writeStartObject();
        json.writeNumberProperty("number", backup.number());
        json.writeNumberProperty("line", backup.line());
        json.writeStringProperty("made", backup.made().toString());
        json.writeNumberProperty("sequence", backup.sequence());
        json.writeStringProperty("time", backup.time().toString());
        json.writeNumberProperty("bytes", backup.bytes());
        json.writeNumberProperty("store", backup.store());
        json.writeStringProperty("source", backup.source());
        json.writeBooleanProperty("isExtra", backup.isExtra());
        json.writeEndObject();
    }

    private static void write(Backup.Span span, JsonGenerator json) {
        json.writeStartObject();
        json.writeNumberProperty("line", span.line());
        json.writeNumberProperty("firstSequence", span.firstSequence());
        json.writeStringProperty("first", span.first().toString());
        json.writeNumberProperty("lastSequence", span.lastSequence());
        json.writeStringProperty("last", span.last().toString());
        json.writeEndObject();
    }

    private static void write(Backup.Problem problem, JsonGenerator json) {
        json.writeStartObject();
        json.writeStringProperty("file", problem.file());
        json.writeNumberProperty("offset", problem.offset());
        json.writeStringProperty("problem", problem.problem());
        write("backups", problem.backups(), json);
        json.writeEndObject();
    }

    private static void write(String name, List<Long> numbers, JsonGenerator json) {
        json.writeArrayPropertyStart(name);
        numbers.forEach(json::writeNumber);
        json.writeEndArray();
    }
}
