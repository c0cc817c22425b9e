package dev.logkv.server.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKV;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.Reply;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.rdb.DocumentPayloads;
import dev.logkv.server.rdb.PayloadWriter;
import dev.logkv.server.rdb.Payloads;
import dev.logkv.server.rdb.RdbElements.Shape;
import dev.logkv.server.rdb.RdbFile;
import dev.logkv.server.rdb.RdbValue;
import dev.logkv.server.resp.Text;
import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class KeyLoaderTest {
    private final LogKV store = LogKV.inMemory();
    private final KeyLoader loader = new KeyLoader(store);

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void add_valuesOfSeveralParts_areComplete() {
        loader.add(key(0, "list", Shape.LIST, 3_000, 1_000));
        loader.add(key(0, "set", Shape.SET, 3_000, 500));
        loader.add(key(0, "empty", Shape.SET, 0, 0));

        assertThat(loader.finish()).isEqualTo(2);

        try (var server = LogKVServer.start(store, ServerOptions.builder().port(0).build())) {
            assertThat(server.execute("LINDEX", "list", "1234"))
                    .isEqualTo(new Reply.Bulk(element(1234, 1_000)));
            assertThat(server.execute("SUNIONSTORE", "copy", "set"))
                    .isEqualTo(new Reply.Int(3_000));
            assertThat(server.execute("DBSIZE")).isEqualTo(new Reply.Int(3));
        }
    }

    @Test
    void add_largeDocument_isReadableWithoutTheFlag() {
        byte[] text = Text.bytes("[" + "12345,".repeat(500_000) + "0]");
        MemorySegment payload = MemorySegment.ofArray(DocumentPayloads.of(3, text, ""));
        RdbValue value = Payloads.value(payload, _ -> {});
        loader.add(new RdbFile.Key(0, Text.bytes("k"), RdbValue.NO_DEADLINE, value));

        assertThat(loader.finish()).isOne();

        try (var server = LogKVServer.start(store, ServerOptions.builder().port(0).build())) {
            assertThat(server.execute("JSON.GET", "k")).isEqualTo(new Reply.Bulk(text));
        }
    }

    @Test
    void add_keyTwiceOrInAMissingDatabase_fails() {
        loader.add(key(15, "k", Shape.SET, 1, 1));

        assertThatThrownBy(() -> loader.add(key(16, "k", Shape.SET, 1, 1)))
                .hasMessageContaining("only 16 databases");
        assertThatThrownBy(() -> loader.add(key(15, "k", Shape.LIST, 1, 1)))
                .hasMessageContaining("twice");
    }

    private static RdbFile.Key key(int database, String name, Shape shape, int count, int bytes) {
        var payload = new ByteArrayOutputStream();
        var out = new PayloadWriter(payload::writeBytes);
        out.begin(shape, count);
        for (int i = 0; i < count; i++) {
            out.string(element(i, bytes));
        }
        out.finish();
        RdbValue value = Payloads.value(MemorySegment.ofArray(payload.toByteArray()), _ -> {});
        return new RdbFile.Key(database, Text.bytes(name), RdbValue.NO_DEADLINE, value);
    }

    private static byte[] element(int index, int paddingBytes) {
        return Text.bytes(index + "x".repeat(paddingBytes));
    }
}
