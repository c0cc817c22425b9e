package dev.logkv.cli.rows;

import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.Excerpt;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The lines from {@code VERSION=3} to {@code HEADER=END} before each database of an LMDB dump.
 *
 * @param database its name, or null for the main one
 * @param isPrintable whether data is escaped text ({@code -p}) and not hexadecimal
 * @param hasDuplicates whether a key may have several values
 * @param hasOwnOrder whether keys sort as integers or in reverse byte order
 */
record MdbHeader(
        @Nullable String database,
        boolean isPrintable,
        boolean hasDuplicates,
        boolean hasOwnOrder) {

    static final String VERSION = "VERSION=3";

    /** Reads the next header, or returns null at the end of the input. */
    static @Nullable MdbHeader read(LineInput lines) throws IOException, BadRecordException {
        byte[] first = lines.next();
        while (first != null && first.length == 0) {
            first = lines.next();
        }
        if (first == null) {
            return null;
        }
        if (!Arrays.equals(first, VERSION.getBytes(StandardCharsets.US_ASCII))) {
            throw BadRecordException.finalAt(
                    lines.place(), "not the output of mdb_dump, which begins with " + VERSION);
        }
        String database = null;
        boolean isPrintable = false;
        boolean hasDuplicates = false;
        boolean hasOwnOrder = false;
        for (String line = text(lines); !line.equals("HEADER=END"); line = text(lines)) {
            switch (line) {
                case "format=print" -> isPrintable = true;
                case "dupsort=1", "duplicates=1" -> hasDuplicates = true;
                case "integerkey=1", "reversekey=1" -> hasOwnOrder = true;
                case "format=bytevalue", "type=btree" -> {}
                default -> {
                    if (line.startsWith("database=")) {
                        database = line.substring("database=".length());
                    } else if (!line.matches("(?!format=|type=|VERSION=)\\w+=.*")) {
                        throw BadRecordException.finalAt(
                                lines.place(),
                                "'" + Excerpt.of(line) + "' is not a header line of mdb_dump");
                    }
                }
            }
        }
        return new MdbHeader(database, isPrintable, hasDuplicates, hasOwnOrder);
    }

    private static String text(LineInput lines) throws IOException, BadRecordException {
        byte[] line = lines.next();
        if (line == null || !lines.isTerminated()) {
            throw BadRecordException.finalAt(
                    lines.place(), "the dump is truncated: HEADER=END is missing");
        }
        String text = KeyText.utf8(line);
        if (text == null) {
            throw BadRecordException.finalAt(lines.place(), "not UTF-8 text");
        }
        return text;
    }

    /** Returns the name of the database for messages. */
    String label() {
        return database == null ? "the main database" : "database '" + Excerpt.of(database) + "'";
    }
}
