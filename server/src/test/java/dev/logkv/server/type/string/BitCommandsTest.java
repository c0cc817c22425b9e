package dev.logkv.server.type.string;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.server.type.Transcript;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests {@code BITFIELD}, {@code BITOP} and {@code BITPOS}. A page ends before bit 65,536. */
class BitCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void bitfield_atTheLimitsOfAType_wrapsSaturatesOrFails() {
        Transcript.expect(
                server,
                """
                BITFIELD k SET u8 #1 255 INCRBY u8 8 3 GET i4 14 => [:0, :2, :-8]
                BITFIELD k OVERFLOW SAT INCRBY u8 8 -3 SET u8 8 -1 INCRBY i8 8 -200 => [:0, :0, :-128]
                BITFIELD k OVERFLOW FAIL INCRBY i8 8 -1 SET u1 31 2 GET u8 8 => [nil, nil, :128]
                STRLEN k => :4
                BITFIELD k SET i64 65500 9223372036854775807 INCRBY i64 65500 1 => [:0, :-9223372036854775808]
                BITFIELD k OVERFLOW SAT INCRBY i64 65500 -1 INCRBY u63 65501 7 => [:-9223372036854775808, :7]
                BITFIELD_RO k GET u8 8 GET u5 65560 GET i64 4294967295 => [:128, :14, :0]
                BITFIELD_RO k SET u8 0 1 => -ERR BITFIELD_RO only supports the GET subcommand
                BITFIELD k GET u8 #2305843009213693952 => -ERR bit offset is not an integer or out of range
                BITFIELD k SET u8 4294967295 1 => -ERR string exceeds maximum allowed size (proto-max-bulk-len)
                BITFIELD k SET u8 0 => -ERR syntax error
                """);
    }

    @Test
    void writes_reportOnlyChanges() {
        Transcript.expectEvents(
                server,
                """
                BITFIELD k GET u8 0 => []
                BITFIELD k SET u8 0 0 => [setbit k]
                BITFIELD k SET u8 0 0 => []
                BITOP NOT k k => [set k]
                BITOP OR k none => [del k]
                BITOP OR k none => []
                """);
    }

    @Test
    void bitop_onStringsWithGaps_keepsTheGaps() {
        Transcript.expect(
                server,
                """
                SETBIT a 8000000 1 => :0
                SETBIT a 1 1 => :0
                SET b c PX 100 => +OK
                BITOP AND and a b => :1000001
                BITCOUNT and => :1
                BITOP XOR b a b => :1000001
                BITCOUNT b => :4
                TTL b => :-1
                BITOP OR a a b none => :1000001
                BITCOUNT a => :5
                BITOP NOT not a => :1000001
                BITCOUNT not => :8000003
                BITPOS not 0 1 => :8000000
                BITOP NOT not a b => -ERR BITOP NOT must be called with a single source key.
                DEL not => :1
                """);
        assertThat(server.elements()).isEqualTo(6);
    }

    @Test
    void bitpos_findsZerosAfterTheString_onlyWithoutAnEnd() {
        Transcript.expect(
                server,
                """
                BITPOS k 0 => :0
                BITPOS k 1 => :-1
                BITFIELD k SET i16 0 -1 => [:0]
                BITPOS k 0 => :16
                BITPOS k 0 0 -1 => :-1
                BITPOS k 0 2 => :-1
                BITPOS k 1 3 5 BIT => :3
                SETBIT k 200003 1 => :0
                BITPOS k 1 2 => :200003
                BITPOS k 1 16 200002 BIT => :-1
                BITPOS k 0 70001 -1 BIT => :70001
                BITPOS k 2 => -ERR The bit argument must be 1 or 0.
                """);
    }
}
