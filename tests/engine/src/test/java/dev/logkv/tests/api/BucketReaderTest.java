package dev.logkv.tests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import dev.logkv.BucketReader;
import dev.logkv.Entry;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that a bucket, a snapshot and a transaction give the same reads. */
class BucketReaderTest {

    private static final byte[] A = {1};
    private static final byte[] B = {2};
    private static final byte[] C = {3};
    private static final Instant END = Instant.parse("3000-01-01T00:00:00Z");

    @Test
    void readers_seeTheirOwnState_throughEveryMethod() {
        try (LogKV db = LogKV.inMemory()) {
            Bucket bucket = db.bucket("b");
            bucket.put(A, B, END);
            bucket.put(C, C);
            assertReads(bucket);

            try (Snapshot snapshot = db.snapshot();
                    Transaction tx = db.begin()) {
                tx.put(bucket, C, C);
                bucket.put(B, B);
                bucket.delete(A);

                assertReads(snapshot.reader(bucket));
                assertReads(tx.reader(bucket));
                assertThatThrownBy(tx::commit).isInstanceOf(LogKVException.Conflict.class);
            }
        }
    }

    @Test
    void stream_unusedCutShortOrFailing_leavesNoCursorOpen() {
        try (LogKV db = LogKV.inMemory()) {
            db.put(A, A);
            Stream<Entry> unused = db.stream(Range.all());
            db.put(B, B);

            assertThat(db.stream(Range.all()).findFirst()).contains(new Entry(A, A, null));
            assertThatThrownBy(() -> db.stream(Range.all()).forEach(entry -> List.of().getFirst()))
                    .isInstanceOf(NoSuchElementException.class);
            assertThat(db.stream(Range.all()).iterator().next().key()).isEqualTo(A);

            assertThat(db.stats().cursors()).isZero();
            assertThat(unused.count()).isEqualTo(2);
        }
    }

    private static void assertReads(BucketReader reader) {
        var first = new Entry(A, B, END);
        var last = new Entry(C, C, null);
        assertThat(reader.get(A)).isEqualTo(B);
        assertThat(reader.getAll(List.of(A, B))).containsExactly(B, null);
        assertThat(reader.entry(B)).isNull();
        assertThat(new Entry[] {reader.entry(A), reader.first(), reader.floor(B)})
                .containsOnly(first);
        assertThat(new Entry[] {reader.last(), reader.ceiling(B), reader.first(Range.from(B))})
                .containsOnly(last);
        assertThat(reader.stream(Range.all().reversed())).containsExactly(last, first);
        assertThat(reader.stream(Range.all().through(A))).containsExactly(first);
        assertThat(reader.<Long>read(A, MemorySegment::byteSize)).isEqualTo(1);
    }
}
