package dev.logkv.cli.demo;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Starts {@link FeedWriter} in a child JVM, and kills it. */
final class WriterProcess {

    /** The timeout for the writer to reach its target. */
    private static final int SECONDS_MAX = 60;

    private final Process process;

    private WriterProcess(Process process) {
        this.process = process;
    }

    /** Starts the writer with the JVM and the code of this process. */
    static WriterProcess start(Path directory, FeedSource feed, long skip) throws IOException {
        List<String> command =
                ChildJava.command(
                        List.of(),
                        FeedWriter.class.getName(),
                        List.of(directory.toString(), feed.toArgument(), Long.toString(skip)));
        return new WriterProcess(
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start());
    }

    /**
     * Waits for a number of acknowledgements, and then kills the writer with SIGKILL.
     *
     * @return the number of writes that it had acknowledged when it died
     * @throws IOException if it exited earlier
     */
    long killAfter(long acknowledgements) throws IOException {
        process.onExit()
                .orTimeout(SECONDS_MAX, TimeUnit.SECONDS)
                .exceptionally(late -> process.destroyForcibly());
        long last = 0;
        boolean isKilled = false;
        try (InputStream in = new BufferedInputStream(process.getInputStream(), 1 << 16)) {
            long number = 0;
            for (int c = in.read(); c >= 0; c = in.read()) {
                if (c != '\n') {
                    number = number * 10 + (c - '0');
                    continue;
                }
                last = number;
                number = 0;
                if (last >= acknowledgements && !isKilled) {
                    isKilled = true;
                    // SIGKILL through the handle. Process.destroyForcibly would close the pipe,
                    // which still holds acknowledgements that count.
                    process.toHandle().destroyForcibly();
                }
            }
        } finally {
            process.destroyForcibly();
        }
        if (!isKilled) {
            throw new IOException(
                    String.format(
                            Locale.ROOT,
                            "the writing process exited unexpectedly after %,d acknowledgements",
                            last));
        }
        return last;
    }
}
