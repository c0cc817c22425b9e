package dev.logkv.zstd;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.compression.DictionaryCompressor.Dictionary;
import dev.logkv.testkit.Compressed;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the contract of the compressor, with and without a dictionary. */
final class ZstdBlockCompressorTest {

    private static final byte[] RECORD = bytes(Compressed.record(-1));

    private final ZstdBlockCompressor compressor = new ZstdBlockCompressor();

    @AfterEach
    void nativeMemory_isFreed() {
        compressor.trim();
        assertThat(compressor.nativeBytes()).isZero();
    }

    @Test
    void decompress_ofAnyLength_givesTheInput() {
        for (int length : new int[] {1, 2, 17, 4_096, 200_000, 1 << 20}) {
            byte[] input = Compressed.mixedValue(length, length);
            assertThat(decompress(compressor, compress(compressor, input), length))
                    .isEqualTo(input);
        }
    }

    @Test
    void compress_targetOfTheExactLength_fitsAndAShorterOneDoesNot() {
        int length = compress(compressor, RECORD).length;

        assertThat(compressor.compress(RECORD, RECORD.length, new byte[length])).isEqualTo(length);
        assertThat(compressor.compress(RECORD, RECORD.length, new byte[length - 1])).isEqualTo(-1);
    }

    @Test
    void decompress_wrongLengthOrTruncated_throws() {
        byte[] frame = compress(compressor, RECORD);
        byte[] cut = Arrays.copyOf(frame, frame.length - 1);

        for (int length : new int[] {RECORD.length - 1, RECORD.length + 1}) {
            assertThatThrownBy(() -> decompress(compressor, frame, length))
                    .isInstanceOf(RuntimeException.class);
        }
        assertThatThrownBy(() -> decompress(compressor, cut, RECORD.length))
                .isInstanceOf(RuntimeException.class);
        assertThat(decompress(compressor, frame, RECORD.length)).isEqualTo(RECORD);
    }

    @Test
    void dictionary_shrinksARecord_andLeavesNoTraceInTheSharedContexts() {
        byte[] content = trained();
        byte[] plain = compress(compressor, RECORD);
        byte[] frame;
        try (Dictionary writing = compressor.load(content, true)) {
            frame = compress(writing, RECORD);
        }
        try (Dictionary reading = compressor.load(content, false)) {
            assertThat(decompress(reading, frame, RECORD.length)).isEqualTo(RECORD);
        }

        assertThat(frame.length).isLessThan(plain.length / 2);
        assertThat(compress(compressor, RECORD)).isEqualTo(plain);
        assertThatThrownBy(() -> decompress(compressor, frame, RECORD.length))
                .isInstanceOf(RuntimeException.class);
    }

    @Test
    void pad_byAnyLength_givesTheSameDictionary() {
        byte[] content = trained();
        byte[] frame;
        try (Dictionary writing = compressor.load(content, true)) {
            frame = compress(writing, RECORD);
        }

        for (int padding : new int[] {0, 1, 2, 3, 4, 5, 4_095}) {
            byte[] padded = compressor.pad(content, padding);
            assertThat(padded).hasSize(content.length + padding);
            try (Dictionary reading = compressor.load(padded, false)) {
                assertThat(decompress(reading, frame, RECORD.length)).isEqualTo(RECORD);
            }
        }
    }

    @Test
    void decompress_failingInALibraryThatDoesNotWork_isAnErrorAndNoException() {
        var frames =
                new Frames(() -> {
                    throw new IllegalStateException("a valid frame fails too");
                });
        byte[] target = new byte[RECORD.length + 1];

        for (byte[] frame : List.of(RECORD, compress(compressor, RECORD))) {
            assertThatThrownBy(() ->
                            frames.decompress(frame, frame.length, target, target.length, null))
                    .isInstanceOf(LinkageError.class)
                    .hasMessageContaining("a valid frame fails too");
        }
        frames.trim();
    }

    @Test
    void train_degenerateSamples_givesAUsableDictionaryOrNone() {
        for (int length : new int[] {5, 8, 9, 6_000}) {
            byte[] content = compressor.train(Collections.nCopies(16, new byte[length]), 1_024);
            try (Dictionary loaded = content == null ? null : compressor.load(content, true)) {
                BlockCompressor used = loaded == null ? compressor : loaded;
                assertThat(decompress(used, compress(used, RECORD), RECORD.length))
                        .isEqualTo(RECORD);
            }
        }
    }

    private byte[] trained() {
        List<byte[]> samples =
                IntStream.range(0, 100).mapToObj(i -> bytes(Compressed.record(i))).toList();
        return Objects.requireNonNull(compressor.train(samples, 2_048));
    }

    private static byte[] compress(BlockCompressor with, byte[] input) {
        byte[] target = new byte[input.length + 1_000];
        return Arrays.copyOf(target, with.compress(input, input.length, target));
    }

    private static byte[] decompress(BlockCompressor with, byte[] frame, int length) {
        byte[] target = new byte[length];
        with.decompress(frame, frame.length, target, length);
        return target;
    }
}
