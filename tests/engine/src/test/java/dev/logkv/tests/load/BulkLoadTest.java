package dev.logkv.tests.load;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Load;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests bulk loads through the public API, on real files. */
@Tag("slow")
class BulkLoadTest {

    private static final Options OPTIONS =
            Options.builder()
                    .freeSpaceFloor(0)
                    .segmentBytes(1 << 20)
                    .tableBytes(1 << 20)
                    .memoryBudget(8 << 20)
                    .build();

    @TempDir Path temp;

    private LogKV db;

    @BeforeEach
    void open() {
        db = LogKV.open(temp.resolve("store"), OPTIONS);
    }

    @AfterEach
    void close() {
        db.close();
    }

    @Test
    void entries_replaceWhatIsThere_andTheRestStays() {
        Bucket bucket = db.bucket("b");
        bucket.put(bytes("a"), bytes("old"));
        bucket.put(bytes("b"), bytes("old"));
        bucket.deleteRange(Range.of(bytes("c"), bytes("e")));
        db.put(bytes("a"), bytes("another bucket"));

        long count =
                bucket.load(load -> {
                    load.put(bytes("b"), bytes("first"));
                    load.put(bytes("b"), bytes("new"));
                    load.put(bytes("c"), bytes("new"));
                });

        assertThat(count).isEqualTo(2);
        assertThat(text(bucket)).isEqualTo("a=old b=new c=new");
        assertThat(text(db)).isEqualTo("a=another bucket");
        bucket.put(bytes("b"), bytes("later"));
        bucket.delete(bytes("c"));
        assertThat(text(bucket)).isEqualTo("a=old b=later");
        reopen();
        assertThat(text(db.bucket("b"))).isEqualTo("a=old b=later");
        db.compact();
        assertThat(text(db.bucket("b"))).isEqualTo("a=old b=later");
        assertThat(LogKV.verify(closed()).isSound()).isTrue();
    }

    @Test
    void order_doesNotMatter_andOfOneKeyTheLastCounts() throws IOException {
        Random random = new Random(7);
        NavigableMap<String, byte[]> expected = new TreeMap<>();
        db.load(load -> {
            for (int i = 0; i < 60_000; i++) {
                String key = "k" + (i < 20_000 ? 100_000 + i : random.nextInt(100_000));
                byte[] value = new byte[random.nextInt(100) == 0 ? 5_000 : 60];
                random.nextBytes(value);
                expected.put(key, value);
                load.put(bytes(key), value);
            }
        });

        assertThat(db.get(bytes(expected.firstKey()))).isEqualTo(expected.firstEntry().getValue());
        assertContent(expected);
        db.compact();
        assertContent(expected);
        assertThat(LogKV.verify(closed()).isSound()).isTrue();
        try (Stream<Path> files = Files.list(temp.resolve("store"))) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .noneMatch(name -> name.contains("load"));
        }
    }

    @Test
    void entriesThatExpire_doSo() {
        db.load(load -> {
            load.put(bytes("a"), bytes("1"), Instant.now().plusSeconds(60));
            load.put(bytes("b"), bytes("2"), Instant.EPOCH);
            load.put(bytes("c"), bytes("3"), null);
        });

        assertThat(text(db)).isEqualTo("a=1 c=3");
    }

    @Test
    void nothingIsStored_whenTheSourceFails() {
        assertThatThrownBy(() ->
                        db.load(load -> {
                            for (int i = 0; i < 50_000; i++) {
                                load.put(bytes("k" + i % 1_000), new byte[100]);
                            }
                            throw new IOException("no more");
                        }))
                .isInstanceOf(IOException.class)
                .hasMessage("no more");
        assertThatThrownBy(() -> db.load(load -> load.put(new byte[70_000], bytes("v"))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("key is 70,000 bytes");

        assertThat(text(db)).isEmpty();
        assertThat(db.load(ignored -> {})).isZero();
        db.put(bytes("a"), bytes("1"));
        reopen();
        assertThat(text(db)).isEqualTo("a=1");
    }

    @Test
    void snapshots_doNotSeeIt_andNobodySeesAPart() {
        db.put(bytes("a"), bytes("old"));
        try (Snapshot before = db.snapshot()) {
            db.load(load -> {
                load.put(bytes("a"), bytes("new"));
                load.put(bytes("b"), bytes("new"));
                assertThat(text(db)).isEqualTo("a=old");
                db.put(bytes("c"), bytes("meanwhile"));
            });
            db.compact();

            assertThat(before.get(bytes("a"))).isEqualTo(bytes("old"));
            assertThat(before.get(bytes("b"))).isNull();
        }
        assertThat(text(db)).isEqualTo("a=new b=new c=meanwhile");
    }

    @Test
    void loadsAtOnce_areBothStored() {
        db.load(outer -> {
            outer.put(bytes("a"), bytes("outer"));
            db.load(inner -> inner.put(bytes("a"), bytes("inner")));
            db.load(inner -> inner.put(bytes("b"), bytes("inner")));
        });

        assertThat(text(db)).isEqualTo("a=outer b=inner");
    }

    @Test
    void droppedBucket_isNotFilled() {
        Bucket bucket = db.bucket("b");
        Load.Source<RuntimeException> source =
                load -> {
                    load.put(bytes("a"), bytes("1"));
                    db.dropBucket("b");
                };

        assertThatThrownBy(() -> bucket.load(source))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("was dropped");
        assertThat(text(db.bucket("b"))).isEmpty();
    }

    private void reopen() {
        db.close();
        open();
    }

    private Path closed() {
        db.close();
        return temp.resolve("store");
    }

    private void assertContent(NavigableMap<String, byte[]> expected) {
        try (Cursor cursor = db.scan(Range.all())) {
            for (var entry : expected.entrySet()) {
                assertThat(cursor.next()).isTrue();
                if (!Arrays.equals(cursor.key(), bytes(entry.getKey()))
                        || !Arrays.equals(cursor.value(), entry.getValue())) {
                    throw new AssertionError("another entry than that of " + entry.getKey());
                }
            }
            assertThat(cursor.next()).isFalse();
        }
    }

    private static String text(Bucket bucket) {
        StringBuilder text = new StringBuilder();
        try (Cursor cursor = bucket.scan(Range.all())) {
            while (cursor.next()) {
                text.append(text.isEmpty() ? "" : " ")
                        .append(new String(cursor.key(), StandardCharsets.UTF_8))
                        .append('=')
                        .append(new String(cursor.value(), StandardCharsets.UTF_8));
            }
        }
        return text.toString();
    }
}
