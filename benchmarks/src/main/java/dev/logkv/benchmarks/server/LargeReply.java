package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Markdown;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import picocli.CommandLine.Option;

/** Reads one large set from a server within a memory limit, while another client sends GETs. */
final class LargeReply extends ServerPart {
    @Option(names = "--members", paramLabel = "N", description = "Members of the set.")
    private int members = 10_000_000;

    @Option(names = "--memory-limit", paramLabel = "MIB", description = "Memory, with page cache.")
    private long memoryLimit = 512;

    @Override
    void validate() {
        requireRange("--members", members, 1, 1e9);
        requireRange("--memory-limit", (double) memoryLimit, 16, 1e7);
    }

    @Override
    void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        available(sandbox, List.of(ServerKind.LOGKV));
        Server server =
                server(sandbox, ServerKind.LOGKV, false, sandbox.limitMemory(memoryLimit).prefix());
        server.start();
        try (Connection reader = server.connect();
                Connection other = server.connect()) {
            LargeResults.add(reader, "SADD s", 0, members, i -> "user:" + i);
            other.expect("OK", "SET", "key", "value");
            server.settle(sandbox.timeout());
            long began = System.nanoTime();
            reader.send("SMEMBERS", "s");
            reader.flush();
            var count = new FutureTask<>(reader::readCount);
            Thread.ofPlatform().daemon().start(count);
            long gets = 0;
            double longest = 0;
            long memory = 0;
            while (!count.isDone()) {
                long sent = System.nanoTime();
                other.expect("value", "GET", "key");
                longest = Math.max(longest, secondsSince(sent));
                memory = gets++ % 100 == 0 ? Math.max(memory, server.anonymousBytes()) : memory;
            }
            if (count.get() != members) {
                throw new IOException("SMEMBERS returned " + count.get() + " members");
            }
            page.paragraph(
                    String.format(
                            Locale.ROOT,
                            "Within %,d MiB, `SMEMBERS` returned %,d members in %.1f s. Meanwhile %,d `GET`s were answered, the slowest in %.0f ms, and the server took up to %,d MiB outside the page cache.",
                            memoryLimit,
                            members,
                            secondsSince(began),
                            gets,
                            1000 * longest,
                            memory >> 20));
        } catch (ExecutionException e) {
            throw new IOException("SMEMBERS has failed: " + e.getCause(), e);
        }
    }
}
