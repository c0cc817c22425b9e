package dev.logkv.tests.compat;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import dev.logkv.Compression;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.build.Releases;
import dev.logkv.testkit.golden.GoldenKind;
import dev.logkv.testkit.golden.GoldenStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that this build reads the expected contents from stores that releases wrote, and that the
 * check itself detects differences.
 */
@Tag("slow")
@Tag("portable")
class GoldenStoreTest {

    @TempDir Path root;

    @ParameterizedTest
    @EnumSource
    void open_storeOfARelease_holdsEverythingForAllItsLife(GoldenKind kind) throws IOException {
        List<Path> archives = Releases.tested(GoldenStore.archives(kind));
        assertThat(archives).isNotEmpty();
        for (Path archive : archives) {
            Path directory = root.resolve(String.valueOf(archive.getFileName()));
            GoldenStore.unpack(kind, archive, directory).checkLife();
        }
    }

    @ParameterizedTest
    @CsvSource({"CLOSED, LZ4", "LZ4, LZ4", "LZ4, NONE", "LZ4, ZSTD", "ZSTD, ZSTD", "ZSTD, NONE"})
    void compact_storeOfARelease_convertsEveryTable(GoldenKind kind, Compression compression)
            throws IOException {
        for (Path archive : Releases.tested(GoldenStore.archives(kind))) {
            Path directory = root.resolve(String.valueOf(archive.getFileName()));
            GoldenStore.unpack(kind, archive, directory).convert(compression);

            assertThat(tableFormats(directory))
                    .containsExactly(List.of((byte) 5, compression.id()));
        }
    }

    /** Returns the format versions and compressions in the footers of a store's tables. */
    private static Set<List<Byte>> tableFormats(Path directory) throws IOException {
        Set<List<Byte>> formats = new HashSet<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(path -> path.toString().endsWith(".table")).toList()) {
                byte[] table = Files.readAllBytes(file);
                int footer = table.length - 256;
                formats.add(List.of(table[footer + 10], table[footer + 192]));
            }
        }
        return formats;
    }

    @Test
    void check_lostBucket_isNoticed() throws IOException {
        GoldenStore golden = unpack();
        try (LogKV store = golden.open()) {
            store.dropBucket("価格");
            assertThatThrownBy(() -> golden.check(store)).hasMessageContaining("buckets [");
        }
    }

    @Test
    void check_changedValue_isNoticed() throws IOException {
        GoldenStore golden = unpack();
        try (LogKV store = golden.open()) {
            Bucket bucket = store.bucket("again");
            byte[] value = bucket.get(bytes("key-107"));
            assertThat(value).isNotNull();
            value[value.length - 1]++;
            bucket.put(bytes("key-107"), value);
            assertThatThrownBy(() -> golden.check(store))
                    .hasMessageContaining("bucket 'again', key 'key-107'");
        }
    }

    /** Rewrites the same values without an expiry. */
    @Test
    void check_lostExpiry_isNoticedWhenTheStoreIsOld() throws IOException {
        GoldenStore golden = unpack();
        try (LogKV store = golden.open()) {
            try (Cursor cursor = store.scan(Range.all())) {
                while (cursor.next()) {
                    store.put(cursor.key(), cursor.value());
                }
            }
            golden.check(store);
            golden.age();
            assertThatThrownBy(() -> golden.check(store)).hasMessageContaining("bucket ''");
        }
    }

    private GoldenStore unpack() throws IOException {
        GoldenKind kind = GoldenKind.CLOSED;
        return GoldenStore.unpack(
                kind, GoldenStore.archives(kind).getFirst(), root.resolve("store"));
    }
}
