package dev.logkv.cli.demo;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.plan.Conversion;
import dev.logkv.cli.plan.Plan;
import dev.logkv.cli.plan.PlanOptions;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.TextInput;
import dev.logkv.cli.rows.CsvRows;
import dev.logkv.cli.rows.ReadOptions;
import dev.logkv.cli.rows.RowFile;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.zip.ZipException;

/** Trades in a CSV file with the columns timestamp_ms, symbol, trade_id, side, price, amount. */
final class TradeFile {

    private static final List<String> COLUMNS =
            List.of("timestamp_ms", "symbol", "trade_id", "side", "price", "amount");

    private static final List<String> KEY = List.of("trade_id");

    private TradeFile() {}

    /**
     * Returns all trades in file order.
     *
     * @throws CommandFailure if the file is missing, malformed or has no trades
     */
    static List<Trade> read(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw CommandFailure.badInput("there is no file " + file);
        }
        if (Files.size(file) == 0) {
            throw noTrades(file);
        }
        var trades = new ArrayList<Trade>();
        try (InputStream in = Files.newInputStream(file)) {
            var rows = new CsvRows(TextInput.of(in, null).utf8(), false, KEY, new ReadOptions());
            Plan plan = Plan.of(PlanOptions.withKey(KEY), BucketText.RAW, rows.table());
            var checked = new Conversion(plan, rows, BucketText.RAW);
            while (checked.next() != null) {
                trades.add(trade(rows));
            }
        } catch (EOFException | ZipException e) {
            throw CommandFailure.badInput(file + ": " + RowFile.CUT_OFF);
        } catch (BadRecordException e) {
            throw CommandFailure.of(e, file + ": " + e.getMessage());
        } catch (IllegalArgumentException e) {
            throw CommandFailure.badInput(
                    "%s: %s; the demo needs the columns %s"
                            .formatted(file, e.getMessage(), String.join(", ", COLUMNS)));
        }
        if (trades.isEmpty()) {
            throw noTrades(file);
        }
        var ids = new HashSet<Long>();
        for (Trade trade : trades) {
            if (!ids.add(trade.id())) {
                throw CommandFailure.badInput(file + ": trade_id " + trade.id() + " occurs twice");
            }
        }
        return trades;
    }

    private static CommandFailure noTrades(Path file) {
        return CommandFailure.badInput(file + " contains no trades");
    }

    private static Trade trade(CsvRows rows) throws BadRecordException {
        List<String> fields = COLUMNS.stream().map(rows::cell).toList();
        try {
            return new Trade(
                    Long.parseLong(fields.get(0)),
                    fields.get(1),
                    Long.parseLong(fields.get(2)),
                    fields.get(3),
                    new BigDecimal(fields.get(4)),
                    new BigDecimal(fields.get(5)));
        } catch (NumberFormatException e) {
            throw BadRecordException.finalAt(
                    rows.place(),
                    "timestamp_ms and trade_id must be integers, and price and amount numbers");
        }
    }
}
