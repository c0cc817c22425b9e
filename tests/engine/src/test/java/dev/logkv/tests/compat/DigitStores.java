package dev.logkv.tests.compat;

import static dev.logkv.build.Utf8.bytes;

import dev.logkv.LogKV;
import dev.logkv.Options;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Generates the zipped stores in {@code golden/digits}. Run it with the engine of commit e04c49c on
 * the class path, which writes file names in the digits of the default locale.
 *
 * <p>Each session of a store puts {@value #KEYS} keys that start with the session's letter.
 */
final class DigitStores {

    /** Enough for more than one segment, and for a table. */
    static final int KEYS = 300;

    private static final int VALUE_BYTES = 1_000;

    private static final Options OPTIONS = Options.builder().segmentBytes(1 << 20).build();

    private final Path target;

    private DigitStores(Path target) {
        this.target = target;
    }

    /** Writes the zips into a directory. */
    public static void main(String[] args) throws IOException {
        new DigitStores(Path.of(args[0])).run();
    }

    static String key(char session, int i) {
        return session + "/" + i;
    }

    static byte[] value(char session, int i) {
        return key(session, i).repeat(VALUE_BYTES / 4).getBytes(StandardCharsets.UTF_8);
    }

    private void run() throws IOException {
        for (String locale : List.of("ar-EG", "fa-IR", "bn-BD", "mr-IN", "ne-NP", "my-MM")) {
            make(locale, directory -> session(directory, locale, 'a', true));
        }
        make(
                "killed",
                directory -> {
                    Path open = Files.createTempDirectory("digits");
                    Locale.setDefault(Locale.forLanguageTag("ar-EG"));
                    try (LogKV db = LogKV.open(open, OPTIONS)) {
                        put(db, 'a');
                        copy(open, directory);
                    }
                    delete(open);
                });
        make(
                "twice",
                directory -> {
                    session(directory, "ar-EG", 'a', true);
                    session(directory, "ar-EG", 'b', false);
                });
        make(
                "looked-at-elsewhere",
                directory -> {
                    session(directory, "ar-EG", 'a', true);
                    Locale.setDefault(Locale.US);
                    LogKV.open(directory, OPTIONS).close();
                });
        make(
                "written-elsewhere",
                directory -> {
                    session(directory, "ar-EG", 'a', false);
                    session(directory, "en-US", 'b', false);
                });
        make(
                "written-elsewhere-and-back",
                directory -> {
                    session(directory, "ar-EG", 'a', false);
                    session(directory, "en-US", 'b', false);
                    session(directory, "ar-EG", 'c', false);
                });
        make(
                "changed-while-open",
                directory -> {
                    Locale.setDefault(Locale.US);
                    try (LogKV db = LogKV.open(directory, OPTIONS)) {
                        put(db, 'a');
                        Locale.setDefault(Locale.forLanguageTag("ar-EG"));
                        for (char session = 'b'; session <= 'h'; session++) {
                            put(db, session);
                        }
                    }
                });
    }

    private static void session(Path directory, String locale, char letter, boolean isFlushed) {
        Locale.setDefault(Locale.forLanguageTag(locale));
        try (LogKV db = LogKV.open(directory, OPTIONS)) {
            put(db, letter);
            if (isFlushed) {
                db.flush();
            }
            db.put(bytes("last"), bytes(String.valueOf(letter)));
        }
    }

    private static void put(LogKV db, char letter) {
        for (int i = 0; i < KEYS; i++) {
            db.put(bytes(key(letter, i)), value(letter, i));
        }
    }

    private interface Making {
        void in(Path directory) throws IOException;
    }

    private void make(String name, Making making) throws IOException {
        Path directory = Files.createTempDirectory("digits");
        making.in(directory);
        Locale.setDefault(Locale.ROOT);
        try (OutputStream out = Files.newOutputStream(target.resolve(name + ".zip"));
                ZipOutputStream zip = new ZipOutputStream(out, StandardCharsets.UTF_8)) {
            zip.setLevel(9);
            for (Path file : files(directory)) {
                zip.putNextEntry(new ZipEntry(file.getFileName().toString()));
                Files.copy(file, zip);
            }
        }
        delete(directory);
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Path file : files(from)) {
            Files.copy(file, to.resolve(file.getFileName()));
        }
    }

    private static void delete(Path directory) throws IOException {
        for (Path file : files(directory)) {
            Files.delete(file);
        }
        Files.deleteIfExists(directory.resolve("LOCK"));
        Files.delete(directory);
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> !file.endsWith("LOCK")).sorted().toList();
        }
    }
}
