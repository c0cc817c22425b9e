package dev.logkv.cli.migrate.read;

import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.report.Refusal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/** Reads, parses and compares JSON documents. */
public final class Documents {
    private static final JsonFactory JSON =
            JsonFactory.builder()
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxStringLength(Integer.MAX_VALUE)
                                    .maxNameLength(Integer.MAX_VALUE)
                                    .maxNumberLength(Integer.MAX_VALUE)
                                    .build())
                    .build();

    private Documents() {}

    public static Request read(byte[] key) {
        return Request.of("JSON.GET", key);
    }

    /**
     * Returns whether two texts have the same value. The order of members and the spelling of
     * strings and fractions may differ, but 2 differs from 2.0.
     */
    public static boolean areEqual(byte[] first, byte[] second) {
        return Arrays.equals(first, second) || Arrays.equals(digest(first), digest(second));
    }

    /**
     * Runs a reader, which starts at a value's first token and must end at its last. The parser's
     * offsets count from {@code from}.
     */
    public static void parse(byte[] text, int from, int length, Consumer<JsonParser> reader) {
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), text, from, length)) {
            if (parser.nextToken() == null) {
                throw invalid();
            }
            reader.accept(parser);
            if (parser.nextToken() != null) {
                throw invalid();
            }
        } catch (JacksonException _) {
            throw invalid();
        }
    }

    private static Refusal invalid() {
        return new Refusal("the document is not valid JSON");
    }

    private static byte[] digest(byte[] text) {
        MessageDigest digest = sha256("");
        parse(text, 0, text.length, parser -> digest.update(digest(parser)));
        return digest.digest();
    }

    /** Hashes the current value. An object's members are summed, so their order has no effect. */
    private static byte[] digest(JsonParser parser) {
        JsonToken token = parser.currentToken();
        MessageDigest digest = sha256(token.name() + ":");
        switch (token) {
            case START_ARRAY -> {
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    digest.update(digest(parser));
                }
            }
            case START_OBJECT -> {
                BigInteger sum = BigInteger.ZERO;
                while (parser.nextToken() != JsonToken.END_OBJECT) {
                    MessageDigest member = sha256(parser.currentName());
                    parser.nextToken();
                    sum = sum.add(new BigInteger(member.digest(digest(parser))));
                }
                digest.update(sum.toByteArray());
            }
            case VALUE_NUMBER_FLOAT -> {
                double value = parser.getDoubleValue();
                digest.update(utf8(Double.isFinite(value) ? "" + value : parser.getString()));
            }
            default -> digest.update(utf8(parser.getString()));
        }
        return digest.digest();
    }

    private static MessageDigest sha256(String prefix) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(utf8(prefix));
            return digest;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
