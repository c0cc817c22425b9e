package dev.logkv.cli.record;

import dev.logkv.cli.console.Humanize;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.json.JsonFactory;

/** Creates JSON parsers and generators with this package's limits, and formats their errors. */
public final class Json {

    private static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    // Closing a generator ends one record, not the underlying stream.
                    .disable(
                            StreamWriteFeature.AUTO_CLOSE_TARGET,
                            StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxStringLength(RecordLimits.TEXT_RECORD_BYTES_MAX)
                                    .build())
                    .build();

    private static final int PROBLEM_CHARS_MAX = 200;

    /** Matches the hints for programmers in Jackson's messages, which are hidden from users. */
    private static final Pattern ADVICE =
            Pattern.compile(
                    "(: enable `\\w+| \\(not recognized as one since | \\(for \\w+ starting at "
                            + "| \\(consider enabling ).*",
                    Pattern.DOTALL);

    private Json() {}

    public static JsonParser parser(String text) {
        return FACTORY.createParser(ObjectReadContext.empty(), text);
    }

    public static JsonGenerator generator(OutputStream target) {
        return FACTORY.createGenerator(ObjectWriteContext.empty(), target);
    }

    /**
     * Parses an array, an object or a string into lists, maps, strings, numbers and booleans.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static Object tree(String text) {
        try (JsonParser json = parser(text)) {
            Object tree = read(json, json.nextToken());
            if (tree == null || json.nextToken() != null) {
                throw new IllegalArgumentException("not one JSON value");
            }
            return tree;
        } catch (JacksonException e) {
            throw new IllegalArgumentException(problem(e), e);
        }
    }

    private static @Nullable Object read(JsonParser json, JsonToken token) {
        return switch (token) {
            case START_ARRAY -> {
                var list = new ArrayList<@Nullable Object>();
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    list.add(read(json, json.currentToken()));
                }
                yield list;
            }
            case START_OBJECT -> {
                var map = new LinkedHashMap<String, @Nullable Object>();
                for (String name = json.nextName(); name != null; name = json.nextName()) {
                    map.put(name, read(json, json.nextToken()));
                }
                yield map;
            }
            case VALUE_NULL -> null;
            case VALUE_STRING -> json.getString();
            case VALUE_TRUE, VALUE_FALSE -> json.getBooleanValue();
            // A BigDecimal keeps the scale, but has no negative zero.
            default ->
                    json.getString().equals("-0.0")
                            ? (Object) (-0.0)
                            : new BigDecimal(json.getString());
        };
    }

    /** Returns a user-facing description of a JSON error, with its column. */
    public static String problem(JacksonException failure) {
        if (failure instanceof StreamConstraintsException) {
            return exceededLimit(failure.getOriginalMessage());
        }
        String column =
                failure.getLocation() == null
                        ? ""
                        : " (column " + failure.getLocation().getColumnNr() + ")";
        String problem =
                failure instanceof UnexpectedEndOfInputException
                        ? "the end is missing"
                        : ADVICE.matcher(failure.getOriginalMessage()).replaceFirst("");
        return "not JSON" + column + ": " + Excerpt.of(problem, PROBLEM_CHARS_MAX);
    }

    /** Describes which parser limit was exceeded. Jackson reveals that only in its message. */
    private static String exceededLimit(String message) {
        StreamReadConstraints limits = FACTORY.streamReadConstraints();
        if (message.contains("getMaxNestingDepth")) {
            return "JSON nested deeper than the limit of %s levels"
                    .formatted(Humanize.count(limits.getMaxNestingDepth()));
        }
        if (message.contains("getMaxNumberLength")) {
            return "a number longer than the limit of %s digits"
                    .formatted(Humanize.count(limits.getMaxNumberLength()));
        }
        if (message.contains("getMaxNameLength")) {
            return "a member name longer than the limit of %s characters"
                    .formatted(Humanize.count(limits.getMaxNameLength()));
        }
        return "JSON that is too large or complex to read";
    }
}
