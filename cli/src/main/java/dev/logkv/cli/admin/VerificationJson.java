package dev.logkv.cli.admin;

import dev.logkv.Verification;
import java.io.StringWriter;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Formats the output of {@code verify --json}. */
final class VerificationJson {

    private VerificationJson() {}

    /**
     * Returns one JSON object whose members are named after the components of {@link Verification}.
     * Unknown values are omitted.
     */
    static String of(Verification found) {
        var text = new StringWriter();
        try (JsonGenerator json =
                new JsonFactory().createGenerator(ObjectWriteContext.empty(), text)) {
            json.writeStartObject();
            json.writeBooleanProperty("sound", found.isSound());
            json.writeNumberProperty("files", found.files());
            json.writeNumberProperty("bytes", found.bytes());
            json.writeNumberProperty("operations", found.operations());
            json.writeArrayPropertyStart("problems");
            for (Verification.Problem problem : found.problems()) {
                json.writeStartObject();
                json.writeStringProperty("file", problem.file());
                json.writeNumberProperty("offset", problem.offset());
                json.writeStringProperty("problem", problem.problem());
                if (problem.operations().isPresent()) {
                    json.writeNumberProperty("operations", problem.operations().getAsLong());
                }
                if (problem.keys().isPresent()) {
                    json.writeStringProperty("keys", problem.keys().get());
                }
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeArrayPropertyStart("notes");
            for (Verification.Note note : found.notes()) {
                json.writeStartObject();
                json.writeStringProperty("file", note.file());
                json.writeStringProperty("text", note.text());
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeEndObject();
        }
        return text.toString();
    }
}
