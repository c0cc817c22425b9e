package dev.logkv.server.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.server.resp.Text;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what the parser refuses. The command line's tests check the golden files' content. */
class RdbFileTest {
    @Test
    void checksum_ofTheStandardInput_isRedisOwn() {
        assertThat(Crc64.update(0, Text.bytes("123456789"))).isEqualTo(0xe9c6d914c4b8d9caL);
    }

    @ParameterizedTest
    @CsvSource({
        "0000 81fffffffffffffff7, a length of 18446744073709551607 is declared",
        "0000 807fffffff, a length of 2147483647 is declared",
        "0000 c302 803fffffff 0061, an impossible length",
        "0100 810000ffffffffffff, is declared",
        "1300 810000ffffffffffff, is declared",
        "1000 0c 0c000000 0100 f0ffffff7f ff, is declared",
        "0b00 08 08000000 ffffffff, set of integers",
        "0500 01 00 000000000000f87f, not a number",
        "0000 c302 03 2000, compressed string is malformed",
        "63, record type 99 is not supported (at byte 10; RDB version 12)",
        "f3, metadata",
        "ff 0100000000000000, checksum is wrong",
        "ff 0000000000000000 2a, append-only"
    })
    void read_malformedRecord_isRefusedBeforeAnyLargeAllocation(String hex, String message) {
        byte[] bytes =
                Text.bytes("REDIS0012" + Text.of(HexFormat.of().parseHex(hex.replace(" ", ""))));
        var file =
                new RdbFile(MemorySegment.ofArray(bytes), size -> assertThat(size).isLessThan(20));

        assertThatThrownBy(
                        () -> {
                            file.next();
                            file.checkEnd();
                        })
                .isInstanceOf(RdbException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({"REDIS0099, 99", "REDIS0012, 240", "REDIS0013, 243", "VALKEY081, 23"})
    void read_unknownRecord_isCorruptionOnlyWithAWrongChecksum(String header, int code) {
        byte[] records = Text.bytes(header + (char) code + "\1k\1v\377");
        long checksum = Crc64.update(0, records);

        long endOfCommand = 0x0a0d_7878_7878_7878L; // as in an append-only file
        for (long intactOrNone : new long[] {checksum, 0, endOfCommand}) {
            assertThatThrownBy(file(records, intactOrNone)::next)
                    .hasMessageContaining("newer Redis")
                    .hasMessageNotContaining("corrupt");
        }
        assertThatThrownBy(file(records, checksum + 1)::next)
                .hasMessageContaining("corrupt")
                .hasMessageNotContaining("newer");
    }

    @Test
    void read_malformedRecordWithoutAChecksum_isCorruption() {
        assertThatThrownBy(file(Text.bytes("REDIS0012\0\77k\377"), 0)::next)
                .hasMessageContaining("corrupt")
                .hasMessageNotContaining("newer");
    }

    @Test
    void read_truncatedFile_isRefused() {
        MemorySegment whole = MemorySegment.ofArray(RdbFuzz.golden("redis-8.8"));
        RdbFuzz.read(whole, _ -> {});

        for (long size = whole.byteSize() - 1; size >= 0; size -= 23) {
            MemorySegment part = whole.asSlice(0, size);
            assertThatThrownBy(() -> RdbFuzz.read(part, _ -> {})).isInstanceOf(RdbException.class);
        }
    }

    private static RdbFile file(byte[] records, long checksum) {
        var content =
                ByteBuffer.allocate(records.length + Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        return new RdbFile(
                MemorySegment.ofArray(content.put(records).putLong(checksum).array()), _ -> {});
    }
}
