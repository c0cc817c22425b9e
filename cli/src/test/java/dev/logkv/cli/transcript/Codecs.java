package dev.logkv.cli.transcript;

import static java.util.Map.entry;
import static java.util.Objects.requireNonNull;

import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import java.lang.invoke.MethodHandles;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;

/** The types with which a transcript can open a bucket, by name. */
final class Codecs {

    record TradeKey(String symbol, Instant time, long id) {}

    record Visit(String user, Instant at) {}

    record Line(long order, long product) {}

    record Note(String text) {}

    record User(String name, String homeCity) {}

    record LaterUser(String name, String homeCity, long visits) {}

    record Item(String code, BigDecimal price, long stock, List<String> tags) {}

    record Trade(TradeKey key, BigDecimal price, String venue, TradeKey previous) {}

    record Row(
            int stock,
            BigDecimal price,
            double rate,
            Integer staff,
            LocalDate day,
            Instant at,
            String note,
            List<Double> rates) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Cells(
            boolean paid,
            int count,
            double rate,
            Instant at,
            OffsetDateTime offset,
            LocalDateTime local,
            LocalDate day,
            LocalTime time,
            Duration span,
            byte[] blob,
            DayOfWeek weekday,
            List<Long> ids) {}

    private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();

    private static final Map<String, KeyCodec<?>> KEYS =
            Map.of(
                    "long", KeyCodec.ofLong(),
                    "string", KeyCodec.ofString(),
                    "bytes", KeyCodec.ofBytes(),
                    "decimal", KeyCodec.ofBigDecimal(),
                    "instant", KeyCodec.ofInstant(),
                    "TradeKey", KeyCodec.ofRecord(LOOKUP, TradeKey.class),
                    "Visit", KeyCodec.ofRecord(LOOKUP, Visit.class),
                    "Line", KeyCodec.ofRecord(LOOKUP, Line.class));

    private static final Map<String, Codec<?>> VALUES =
            Map.ofEntries(
                    entry("long", Codec.ofLong()),
                    entry("string", Codec.ofString()),
                    entry("bytes", Codec.ofBytes()),
                    entry("map", Codec.ofMap(Codec.ofString(), Codec.ofLong())),
                    entry("Note", Codec.ofNamedRecord(LOOKUP, Note.class)),
                    entry("User", Codec.ofNamedRecord(LOOKUP, User.class)),
                    entry("LaterUser", Codec.ofNamedRecord(LOOKUP, LaterUser.class)),
                    entry("Item", Codec.ofNamedRecord(LOOKUP, Item.class)),
                    entry("positional-Item", Codec.ofRecord(LOOKUP, Item.class)),
                    entry("Trade", Codec.ofNamedRecord(LOOKUP, Trade.class)),
                    entry("Row", Codec.ofNamedRecord(LOOKUP, Row.class)),
                    entry("Cells", Codec.ofNamedRecord(LOOKUP, Cells.class)));

    private Codecs() {}

    /** Opens a bucket as a program does, which records the codecs in the store. */
    static void open(LogKV db, Step.Open step) {
        db.bucket(
                step.bucket(),
                requireNonNull(KEYS.get(step.keys()), step.keys()),
                requireNonNull(VALUES.get(step.values()), step.values()));
    }
}
