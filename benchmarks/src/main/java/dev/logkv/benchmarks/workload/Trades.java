package dev.logkv.benchmarks.workload;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * A source of exchange trades, market by market, and in order of time within a market.
 *
 * <p>The generator's distributions were fitted to two days of a real market, so that its trades
 * compress about as well as real ones.
 */
public final class Trades {

    /** The first line of a file of trades. */
    public static final String HEADER = "timestamp_ms,symbol,trade_id,side,price,amount";

    private static final int COLUMNS = 6;
    private static final int TRADES_PER_MARKET = 12_500;
    private static final int DECIMALS = 8;
    private static final long UNIT = 100_000_000;

    /** Amounts that traders choose far more often than others. */
    private static final int[] COMMON_AMOUNTS = {8, 10, 15, 14, 13, 9, 2, 16, 100, 1000};

    private final IntFunction<List<Trade>> markets;

    /** One trade, with its fields as in the file. */
    record Trade(
            String millis, String symbol, String id, String side, String price, String amount) {

        String key(int market) {
            return "trades/m" + market + "-" + symbol + "/" + millis + "/" + id;
        }

        String json() {
            return "{\"timestamp_ms\":"
                    + millis
                    + ",\"symbol\":\""
                    + symbol
                    + "\",\"trade_id\":"
                    + id
                    + ",\"side\":\""
                    + side
                    + "\",\"price\":"
                    + price
                    + ",\"amount\":"
                    + amount
                    + "}";
        }
    }

    private Trades(IntFunction<List<Trade>> markets) {
        this.markets = markets;
    }

    /** Returns generated trades, which differ in every market. */
    static Trades generate(long seed) {
        return new Trades(market ->
                randomWalk(new SplittableRandom(Mix.of(seed) + market), TRADES_PER_MARKET));
    }

    /** Returns a JSON array of consecutive generated trades, about 120 bytes for each. */
    public static String document(long seed, int count) {
        return randomWalk(new SplittableRandom(Mix.of(seed)), count).stream()
                .map(Trade::json)
                .collect(Collectors.joining(",", "[", "]"));
    }

    /**
     * Returns the trades of a CSV file, which every market repeats.
     *
     * @throws IllegalArgumentException if the file is unreadable or malformed
     */
    public static Trades read(Path file) {
        List<String> lines;
        try {
            lines = Files.readAllLines(file);
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read --trades: " + e, e);
        }
        if (lines.size() < 2 || !lines.getFirst().equals(HEADER)) {
            throw new IllegalArgumentException(
                    file + " must have the line " + HEADER + ", and trades after it");
        }
        var trades = new LinkedHashMap<String, Trade>();
        for (int i = 1; i < lines.size(); i++) {
            String[] fields = lines.get(i).split(",", -1);
            if (fields.length != COLUMNS) {
                throw new IllegalArgumentException(
                        "line %s of %s must have %s columns".formatted(i + 1, file, COLUMNS));
            }
            var trade = new Trade(fields[0], fields[1], fields[2], fields[3], fields[4], fields[5]);
            if (trades.put(trade.key(0), trade) != null) {
                throw new IllegalArgumentException(
                        "line %s of %s repeats a trade".formatted(i + 1, file));
            }
        }
        List<Trade> all = List.copyOf(trades.values());
        return new Trades(_ -> all);
    }

    /** Returns the trades of a market, of which there is at least one. */
    List<Trade> market(int number) {
        return markets.apply(number);
    }

    private static List<Trade> randomWalk(SplittableRandom random, int count) {
        long millis = random.nextLong(1_560_000_000_000L, 1_580_000_000_000L);
        long id = random.nextLong(10_000_000, 90_000_000);
        long price = random.nextLong(100_000, 900_000);
        long amount = 1;
        boolean buys = true;
        var trades = new ArrayList<Trade>();
        while (trades.size() < count) {
            if (random.nextDouble() < 0.2) {
                // The same order takes the next level of the book.
                price += (buys ? 1 : -1) * logNormal(random, 7, 1.4);
            } else {
                millis += logNormal(random, 2_800, 2.4);
                buys ^= random.nextDouble() < 0.26;
                if (random.nextDouble() < 0.6) {
                    price += (random.nextBoolean() ? 1 : -1) * logNormal(random, 45, 1.4);
                }
            }
            double choice = random.nextDouble();
            if (choice < 0.22) {
                amount = COMMON_AMOUNTS[random.nextInt(COMMON_AMOUNTS.length)];
            } else if (choice < 0.95) {
                amount = logNormal(random, 100, 1.9);
            }
            trades.add(
                    new Trade(
                            Long.toString(millis),
                            "xrp-eth",
                            Long.toString(id++),
                            buys ? "buy" : "sell",
                            decimal(Math.abs(price)),
                            decimal(amount * UNIT)));
        }
        return trades;
    }

    private static long logNormal(SplittableRandom random, double median, double sigma) {
        return 1 + (long) (median * StrictMath.exp(sigma * random.nextGaussian()));
    }

    private static String decimal(long units) {
        return BigDecimal.valueOf(units, DECIMALS).toPlainString();
    }
}
