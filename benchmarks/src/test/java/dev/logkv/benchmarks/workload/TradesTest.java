package dev.logkv.benchmarks.workload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The compressible data sets, and the check of their scans. */
class TradesTest {

    private static final String FIRST = "1000,a-b,7,buy,0.50,2.00";
    private static final String FIRST_JSON =
            "{\"timestamp_ms\":1000,\"symbol\":\"a-b\",\"trade_id\":7,\"side\":\"buy\",\"price\":0.50,\"amount\":2.00}";

    @TempDir Path directory;

    @Test
    void rows_fewerTradesThanEntries_repeatsThemInAnotherMarket() throws IOException {
        Trades trades = read(Trades.HEADER, FIRST, "1001,a-b,8,sell,0.49,1.00");

        List<DataSet.Row> rows = TradeLayout.TRADES.rows(trades, 3);

        assertThat(rows)
                .extracting(row -> new String(row.key(), UTF_8))
                .containsExactly(
                        "trades/m0-a-b/1000/7", "trades/m0-a-b/1001/8", "trades/m1-a-b/1000/7");
        assertThat(rows.getLast().value()).asString(UTF_8).isEqualTo(FIRST_JSON);
    }

    @Test
    void rows_indexAndDocuments_haveNoTradeAnd32() throws IOException {
        Trades trades = read(Trades.HEADER, FIRST);

        assertThat(TradeLayout.INDEX.rows(trades, 80))
                .hasSize(80)
                .allMatch(row -> row.value().length == 0);
        assertThat(TradeLayout.DOCUMENTS.rows(trades, 80))
                .hasSize(3)
                .allMatch(row -> new String(row.value(), UTF_8).equals(FIRST_JSON.repeat(32)));
    }

    @Test
    void read_malformedFile_namesTheProblem() {
        assertThatThrownBy(() -> read(FIRST, FIRST)).hasMessageContaining(Trades.HEADER);
        assertThatThrownBy(() -> read(Trades.HEADER, "1,2")).hasMessageContaining("6 columns");
        assertThatThrownBy(() -> read(Trades.HEADER, FIRST, FIRST))
                .hasMessageContainingAll("line 3", "repeats a trade");
    }

    @Test
    void scan_wrongOrMissingEntry_fails() {
        var engine = new FaultyEngine();
        byte[] key = {'k'};
        int[] checksums = {DataSetRun.checksum(key, new byte[] {1})};

        assertThatThrownBy(() -> DataSetRun.scan(engine, checksums, Meter.unlimited()))
                .hasMessage("entries of a scan: 0; expected 1");
        engine.put(key, new byte[] {2});
        assertThatThrownBy(() -> DataSetRun.scan(engine, checksums, Meter.unlimited()))
                .hasMessage("a scan has a wrong result at k");
    }

    private Trades read(String... lines) throws IOException {
        return Trades.read(Files.write(directory.resolve("trades.csv"), List.of(lines)));
    }
}
