package dev.logkv.cli.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Entry;
import dev.logkv.cli.record.BadRecordException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Truncated dumps of RocksDB and LMDB. */
class DumpRowsTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0x ==> 0x01\n0x00FF ==> 0x\n0x6B ==> 0xFE00\nKeys in range: 3\n",
                "VERSION=3\ntype=btree\nmapsize=1048576\nHEADER=END\n \n 01\n 00ff\n \n 6b\n fe00\nDATA=END\n"
            })
    void dumpCutAnywhere_isRefused_andYieldsNoPartialValue(String text) {
        byte[] dump = text.getBytes(StandardCharsets.US_ASCII);
        for (int length = 0; length < dump.length - 1; length++) {
            var in = new ByteArrayInputStream(dump, 0, length);
            var seen = new ArrayList<String>();

            assertThatThrownBy(() -> readAll(text.startsWith("0x"), in, seen), "%s bytes", length)
                    .isInstanceOfSatisfying(
                            BadRecordException.class, e -> assertThat(e.isFinal()).isTrue());
            assertThat(seen).isSubsetOf(" 01", "00ff ", "6b fe00");
        }
    }

    private static void readAll(boolean isLdb, InputStream in, List<String> seen)
            throws IOException, BadRecordException {
        Rows<Entry> rows = isLdb ? new LdbRows(in, false, null) : new MdbRows(in, false);
        for (Entry entry = rows.next(); entry != null; entry = rows.next()) {
            seen.add(
                    HexFormat.of().formatHex(entry.key())
                            + " "
                            + HexFormat.of().formatHex(entry.value()));
        }
    }
}
