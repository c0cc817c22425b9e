package dev.logkv.cli.plan;

import dev.logkv.Entry;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.TextInput;
import dev.logkv.cli.rows.CsvRows;
import dev.logkv.cli.rows.JsonLines;
import dev.logkv.cli.rows.ReadOptions;
import dev.logkv.cli.rows.Rows;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Converts files for a plain bucket, and reads them to the end. */
public final class Readers {

    /** The entries of a file, as a {@link Conversion} or the reader of a dump returns them. */
    public interface Entries {
        @Nullable Entry next() throws IOException, BadRecordException;
    }

    private Readers() {}

    public static Conversion csv(byte[] file, List<String> key)
            throws IOException, BadRecordException {
        TextInput text = TextInput.of(new ByteArrayInputStream(file), null);
        return of(new CsvRows(text.utf8(), text.isMarked(), key, new ReadOptions()), key);
    }

    public static Conversion jsonl(byte[] file, List<String> key)
            throws IOException, BadRecordException {
        return of(new JsonLines(new ByteArrayInputStream(file)), key);
    }

    private static Conversion of(Rows<?> rows, List<String> key) throws BadRecordException {
        Plan plan = Plan.of(PlanOptions.withKey(key), BucketText.RAW, rows.table());
        return new Conversion(plan, rows, BucketText.RAW);
    }

    /** Returns {@code key=value} of each record, and {@code !message} of each malformed one. */
    public static List<String> drain(Entries entries) throws IOException {
        var seen = new ArrayList<String>();
        read(
                entries,
                entry -> seen.add(text(entry.key()) + "=" + text(entry.value())),
                e -> seen.add("!" + e.getMessage()));
        return seen;
    }

    /** Returns all records but the malformed ones. */
    public static List<Entry> valid(Entries entries) throws IOException {
        var valid = new ArrayList<Entry>();
        read(entries, valid::add, _ -> {});
        return valid;
    }

    private static void read(
            Entries entries, Consumer<Entry> valid, Consumer<BadRecordException> malformed)
            throws IOException {
        while (true) {
            try {
                Entry entry = entries.next();
                if (entry == null) {
                    return;
                }
                valid.accept(entry);
            } catch (BadRecordException e) {
                malformed.accept(e);
                if (e.isFinal()) {
                    return;
                }
            }
        }
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
