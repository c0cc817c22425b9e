package dev.logkv.benchmarks.index;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The trades in SQLite, through JDBC. In WAL mode with {@code synchronous=NORMAL}, a commit is not
 * fsynced, as with LogKV's default durability. The cache and the mapping hold the whole database.
 */
final class SqliteTable implements Table {

    private static final String COLUMNS = "reference, symbol, price, amount, time";

    private static final List<String> SETUP =
            List.of(
                    "PRAGMA journal_mode=WAL",
                    "PRAGMA synchronous=NORMAL",
                    "PRAGMA cache_size=-524288",
                    "PRAGMA mmap_size=2147418112",
                    "CREATE TABLE trades (number INTEGER PRIMARY KEY, reference TEXT, symbol TEXT,"
                            + " price INTEGER, amount INTEGER, time INTEGER)",
                    "CREATE UNIQUE INDEX by_reference ON trades (reference)",
                    "CREATE INDEX by_price ON trades (price)");

    private final Connection connection;
    private final PreparedStatement insert;
    private final PreparedStatement update;
    private final PreparedStatement byReference;
    private final PreparedStatement byPrice;
    private final PreparedStatement count;

    SqliteTable(Path directory) throws SQLException {
        // Without generated keys, the driver runs no second query after each insert.
        connection =
                DriverManager.getConnection(
                        "jdbc:sqlite:"
                                + directory.resolve("trades.db")
                                + "?jdbc.get_generated_keys=false");
        try (Statement statement = connection.createStatement()) {
            for (String sql : SETUP) {
                statement.execute(sql);
            }
        }
        insert = prepare("INSERT INTO trades (%s, number) VALUES (?, ?, ?, ?, ?, ?)");
        update =
                connection.prepareStatement(
                        "UPDATE trades SET price = ?, amount = ? WHERE number = ?");
        byReference = prepare("SELECT %s FROM trades WHERE reference = ?");
        byPrice = prepare("SELECT %s FROM trades WHERE price = ?");
        count = prepare("SELECT count(*) FROM trades WHERE price >= ? AND price < ?");
    }

    private PreparedStatement prepare(String sql) throws SQLException {
        return connection.prepareStatement(sql.replace("%s", COLUMNS));
    }

    @Override
    public void insert(long first, List<Trade> trades) throws SQLException {
        connection.setAutoCommit(trades.size() == 1);
        for (int i = 0; i < trades.size(); i++) {
            Trade trade = trades.get(i);
            insert.setString(1, trade.reference());
            insert.setString(2, trade.symbol());
            insert.setLong(3, trade.price());
            insert.setLong(4, trade.amount());
            insert.setLong(5, trade.time());
            insert.setLong(6, first + i);
            insert.executeUpdate();
        }
        connection.setAutoCommit(true);
    }

    /** {@inheritDoc} It sets only the columns that change, which spares the unique index. */
    @Override
    public void update(long number, Trade trade) throws SQLException {
        update.setLong(1, trade.price());
        update.setLong(2, trade.amount());
        update.setLong(3, number);
        update.executeUpdate();
    }

    @Override
    public @Nullable Trade byReference(String reference) throws SQLException {
        byReference.setString(1, reference);
        List<Trade> found = read(byReference);
        return found.isEmpty() ? null : found.getFirst();
    }

    @Override
    public List<Trade> byPrice(long price) throws SQLException {
        byPrice.setLong(1, price);
        return read(byPrice);
    }

    @Override
    public long count(long from, long to) throws SQLException {
        count.setLong(1, from);
        count.setLong(2, to);
        try (ResultSet rows = count.executeQuery()) {
            rows.next();
            return rows.getLong(1);
        }
    }

    private static List<Trade> read(PreparedStatement query) throws SQLException {
        var found = new ArrayList<Trade>();
        try (ResultSet rows = query.executeQuery()) {
            while (rows.next()) {
                found.add(
                        new Trade(
                                rows.getString(1),
                                rows.getString(2),
                                rows.getLong(3),
                                rows.getLong(4),
                                rows.getLong(5)));
            }
        }
        return found;
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
