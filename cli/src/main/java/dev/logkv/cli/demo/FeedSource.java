package dev.logkv.cli.demo;

import dev.logkv.cli.console.Humanize;
import java.io.IOException;
import java.nio.file.Path;

/** A description of a {@link Feed} that can be passed to another process as an argument. */
public sealed interface FeedSource {

    /** Trades generated from a seed. */
    record Simulated(long seed) implements FeedSource {

        @Override
        public Feed begin() {
            return new SimulatedFeed(seed);
        }

        @Override
        public int usualCount() {
            return 300_000;
        }

        @Override
        public String description() {
            return "simulated: random walks from seed " + seed + ", not a real market";
        }

        @Override
        public String toArgument() {
            return "seed:" + seed;
        }
    }

    /**
     * Trades read from a file.
     *
     * @param file a CSV file
     * @param usualCount the number of trades in it
     */
    record FromFile(Path file, int usualCount) implements FeedSource {

        /** Validates a file and returns a source of its trades. */
        public static FromFile read(Path file) throws IOException {
            return new FromFile(file, TradeFile.read(file).size());
        }

        @Override
        public Feed begin() throws IOException {
            return new ReplayedFeed(TradeFile.read(file));
        }

        @Override
        public String description() {
            return "%s, %s trades, then repeated with later times"
                    .formatted(file, Humanize.count(usualCount));
        }

        @Override
        public String toArgument() {
            return "file:" + file.toAbsolutePath();
        }
    }

    /** Returns the feed from its first trade. */
    Feed begin() throws IOException;

    /** Returns the default number of trades for the demo. */
    int usualCount();

    /** Describes the feed for the user. */
    String description();

    /** Returns this source as an argument of a command. */
    String toArgument();

    /** Parses the result of {@link #toArgument}. */
    static FeedSource ofArgument(String argument) throws IOException {
        String rest = argument.substring(argument.indexOf(':') + 1);
        return argument.startsWith("seed:")
                ? new Simulated(Long.parseLong(rest))
                : FromFile.read(Path.of(rest));
    }
}
