package dev.logkv.benchmarks.workload;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A child JVM that opens a store read-only while {@link Copies} writes to it. Checks every read.
 */
public final class SecondProcess {

    private static final int GETS_MAX = 100_000;

    private SecondProcess() {}

    /** Runs the child JVM and returns the duration of each of its phases. */
    static Map<String, Double> run(Path store, int entries, long seed) throws IOException {
        Process process =
                new ProcessBuilder(
                                Jvm.command(List.of(), SecondProcess.class, store, entries, seed))
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        var figures = new HashMap<String, Double>();
        try (var output = process.inputReader()) {
            output.lines()
                    .map(line -> line.split("="))
                    .filter(parts -> parts.length == 2)
                    .forEach(parts -> figures.put(parts[0], Double.valueOf(parts[1])));
        }
        int exit = process.onExit().join().exitValue();
        if (exit != 0) {
            throw new IllegalStateException("the read-only process exited with code " + exit);
        }
        return figures;
    }

    /** Reads the store. The arguments are its directory, the number of entries and the seed. */
    public static void main(String[] args) {
        int entries = Integer.parseInt(args[1]);
        long seed = Long.parseLong(args[2]);
        var keys = new Keys(true);
        var values = new Values(Plan.VALUE_BYTES, seed);
        long began = System.nanoTime();
        try (LogKV db = LogKV.openReadOnly(Path.of(args[0]))) {
            began = print("open ms", began);
            for (int i = 0; i < Math.min(GETS_MAX, entries); i++) {
                long entry = Mix.below(entries, seed + 1, i);
                values.check(entry, db.get(keys.key(entry)));
            }
            began = print("gets ms", began);
            int found = 0;
            try (Cursor cursor = db.scan(Range.all())) {
                for (; cursor.next(); found++) {
                    values.check(Keys.entryOf(cursor.key()), cursor.value());
                }
            }
            Subject.expect("entries in a scan", entries, found);
            began = print("scan ms", began);
            db.refresh();
            print("refresh ms", began);
        }
    }

    /** Prints the duration of a phase and returns the start time of the next one. */
    private static long print(String name, long began) {
        System.out.println(name + "=" + Session.millisSince(began));
        return System.nanoTime();
    }
}
