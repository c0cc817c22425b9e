package dev.logkv.server.rdb;

import static dev.logkv.server.rdb.DocumentPayloads.hex;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.function.IntToDoubleFunction;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the decoding of JSON documents. The payloads follow the format's description. */
class RdbDocumentTest {
    @ParameterizedTest
    @CsvSource({"3, ''", "2, 0200", "2, 0201 050169 050124"})
    void text_ofAVersionWithText_isThatText(int version, String furtherFields) {
        byte[] payload = DocumentPayloads.of(version, "[1, 2]".getBytes(UTF_8), furtherFields);

        assertThat(text(payload, _ -> {})).isEqualTo("[1, 2]");
    }

    @ParameterizedTest
    @CsvSource({"3, 0200", "2, ''", "2, 0201 050169", "4, 0500"})
    void text_withOtherFields_isRefused(int version, String furtherFields) {
        byte[] payload = DocumentPayloads.of(version, new byte[1], furtherFields);

        assertThatThrownBy(() -> text(payload, _ -> {})).hasMessageContaining("unexpected fields");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5})
    void text_ofAnotherVersion_isRefusedByName(int version) {
        assertThatThrownBy(() -> text(DocumentPayloads.of(version, new byte[1], ""), _ -> {}))
                .hasMessageContaining(
                        version < 2 ? "RedisJSON 1" : "version 5 of the type ReJSON-RL");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "85 f4 f5 f6 80 a0                   | [false,true,null,[],{}]",
                "84 17 1818 190100 1a00010000        | [23,24,256,65536]",
                "82 1bffffffffffffffff 20            | [18446744073709551615,-1]",
                "3b7fffffffffffffff                  | -9223372036854775808",
                "83 f94200 f98000 fb3fb999999999999a | [3.0,-0.0,0.1]",
                "82 f93555 fa3dcccccd                | [0.333251953125,0.10000000149011612]",
                "fb7e37e43c8800759c                  | 1e+300",
                "a2 6162 01 6161 a1 60 65225c0ac3a9  | {\"b\":1,\"a\":{\"\":\"\\\"\\\\\\u000a\u00e9\"}}",
                "82 d840 4200ff d848 427f80          | [[0,255],[127,-128]]",
                "82 d845 42feff d84d 42feff          | [[65534],[-2]]",
                "82 d846 44feffffff d84e 44feffffff  | [[4294967294],[-2]]",
                "d847 48feffffffffffffff             | [18446744073709551614]",
                "d84f 48feffffffffffffff             | [-2]",
                "d854 48 662e 00c2 0080 0100         | [0.0999755859375,-3.0,-0.0,5.960464477539063e-8]",
                "da00010000 44 cd3d 4940             | [0.10009765625,3.140625]",
                "d855 48 cdcccc3d 0000803f           | [0.10000000149011612,1.0]",
                "82 d856 489a9999999999b93f d856 40  | [[0.1],[]]"
            })
    void text_ofCbor_isItsJson(String cbor, String json) {
        assertThat(textOfCbor(hex(cbor))).isEqualTo(json);
    }

    @ParameterizedTest
    @CsvSource({
        "'', ends too early",
        "82 01, ends too early",
        "9b7fffffffffffffff, ends too early",
        "9bffffffffffffffff, too many values",
        "7a7fffffff, only 0 bytes follow",
        "01 01, data follows",
        "9f ff, without a length",
        "a1 01 01, wrong type",
        "d840 80, wrong type",
        "41 00, that JSON lacks",
        "f7, that JSON lacks",
        "f97c00, not finite",
        "d854 42 007e, not finite",
        "d855 44 0000807f, not finite",
        "d855 43 000000, truncated",
        "d841 42 0001, tag 65 is not supported"
    })
    void text_ofCborThatIsNotJson_isRefused(String cbor, String problem) {
        assertThatThrownBy(() -> textOfCbor(hex(cbor)))
                .isInstanceOf(RdbException.class)
                .hasMessageContaining(problem);
    }

    @Test
    void text_ofNestedCbor_hasAtMost128Levels() {
        assertThat(textOfCbor(hex("81".repeat(127) + "d84040"))).hasSize(256);
        assertThatThrownBy(() -> textOfCbor(hex("81".repeat(128) + "d84040")))
                .hasMessageContaining("too deeply");
    }

    @Test
    void text_thatOutgrowsItsCbor_isAnnouncedToTheGuard() {
        byte[] zeros = ByteBuffer.allocate(100_007).put(hex("d8405a")).putInt(100_000).array();
        long[] largest = {0};

        String text =
                text(
                        DocumentPayloads.of(4, zeros, ""),
                        bytes -> largest[0] = Math.max(largest[0], bytes));

        assertThat(text).hasSize(200_001);
        assertThat(largest[0]).isEqualTo(200_001);
    }

    @Test
    void sixteenBitFloats_keepTheirExactValues() {
        assertExact(TypedArray.FLOAT_16, 0x7bff, bits -> Float.float16ToFloat((short) bits));
        assertExact(TypedArray.BFLOAT_16, 0x7f7f, bits -> Float.intBitsToFloat(bits << 16));
    }

    private static void assertExact(TypedArray type, int largest, IntToDoubleFunction decoder) {
        for (int bits = 1; bits <= largest; bits += 7) {
            var input = new RdbInput(MemorySegment.ofArray(new short[] {(short) bits}), _ -> {});
            assertThat(Double.parseDouble(type.next(input))).isEqualTo(decoder.applyAsDouble(bits));
        }
    }

    private static String textOfCbor(byte[] cbor) {
        return text(DocumentPayloads.of(4, cbor, ""), _ -> {});
    }

    private static String text(byte[] payload, LongConsumer guard) {
        var document = (RdbDocument) Payloads.value(MemorySegment.ofArray(payload), guard);
        return new String(document.text(), UTF_8);
    }
}
