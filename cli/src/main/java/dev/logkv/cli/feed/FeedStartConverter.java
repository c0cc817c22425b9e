package dev.logkv.cli.feed;

import dev.logkv.FeedPosition;
import dev.logkv.FeedStart;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the value of {@code changes --from}. */
final class FeedStartConverter implements ITypeConverter<FeedStartConverter.From> {

    /** The value for a snapshot followed by all later changes. */
    static final String ALL = "all";

    /**
     * The value of {@code --from}.
     *
     * @param position the given feed position, or null. If set, {@code start} is just after the
     *     position's sequence number
     */
    record From(FeedStart start, @Nullable FeedPosition position) {}

    @Override
    public From convert(String text) {
        return switch (text) {
            case ALL -> new From(FeedStart.snapshot(), null);
            case "now" -> new From(FeedStart.now(), null);
            case "oldest" -> new From(FeedStart.oldest(), null);
            default -> after(text);
        };
    }

    private static From after(String text) {
        try {
            FeedPosition position = text.contains(":") ? FeedPosition.parse(text) : null;
            long sequence = position == null ? Long.parseLong(text) : position.sequence();
            return new From(FeedStart.after(sequence), position);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(
                    "'"
                            + text
                            + "' is not a feed start; use all, now, oldest, or the number or position"
                            + " of a commit line");
        }
    }
}
