package dev.logkv.engine.typed.codec;

import dev.logkv.KeyCodec;
import java.net.URI;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Currency;
import java.util.Locale;
import java.util.function.Function;

/**
 * The codecs for types that are stored as their canonical text, such as a currency code. The
 * encodings are stored on disk and must never change.
 */
public final class TextCodec<T> implements KeyCodec<T> {

    public static final TextCodec<ZoneId> ZONE = new TextCodec<>(ZoneId::of, ZoneId::getId);

    public static final TextCodec<Currency> CURRENCY =
            new TextCodec<>(Currency::getInstance, Currency::getCurrencyCode);

    public static final TextCodec<Locale> LOCALE =
            new TextCodec<>(Locale::forLanguageTag, TextCodec::languageTag);

    public static final TextCodec<URI> URIS = new TextCodec<>(URI::create, URI::toString);

    private final Function<String, T> parser;
    private final Function<T, String> printer;

    private TextCodec(Function<String, T> parser, Function<T, String> printer) {
        this.parser = parser;
        this.printer = printer;
    }

    @Override
    public byte[] encode(T value) {
        return Scalars.STRING.encode(printer.apply(value));
    }

    @Override
    public T decode(byte[] bytes) {
        return parse(Scalars.STRING.decode(bytes));
    }

    /**
     * Parses a value from its canonical text. Other spellings are rejected, so that each value has
     * exactly one encoding.
     */
    T parse(String text) {
        T value;
        try {
            value = parser.apply(text);
        } catch (IllegalArgumentException | DateTimeException e) {
            throw Malformed.at("'" + text + "'", e);
        }
        if (!printer.apply(value).equals(text)) {
            throw new IllegalArgumentException(
                    "'%s' is not in standard form; it reads as '%s'"
                            .formatted(text, printer.apply(value)));
        }
        return value;
    }

    private static String languageTag(Locale locale) {
        String tag = locale.toLanguageTag();
        if (!Locale.forLanguageTag(tag).equals(locale)) {
            throw new IllegalArgumentException(
                    "no language tag describes the locale '%s'; create it with Locale.forLanguageTag"
                            .formatted(locale));
        }
        return tag;
    }
}
