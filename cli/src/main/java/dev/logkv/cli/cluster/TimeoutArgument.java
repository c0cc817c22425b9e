package dev.logkv.cli.cluster;

import dev.logkv.cli.option.DurationConverter;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The option {@code --timeout} of the commands that wait for replicas to move. */
final class TimeoutArgument {

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Stop waiting after this long without any progress. Default: 60s.")
    Duration stallTimeout = Duration.ofMinutes(1);
}
