package dev.logkv.cli.migrate.connect;

import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.migrate.report.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/** Sends writes to the target in pipelines of bounded size. Discard it after an exception. */
public final class Writes {

    private static final long PIPELINE_BYTES = 1 << 20;

    private final Deployment target;
    private final long requestBytesMax;
    private final BiConsumer<byte[], Refusal> refused;
    private final List<Request> requests = new ArrayList<>();
    private final List<byte[]> subjects = new ArrayList<>();
    private long bytes;

    /**
     * Creates an empty pipeline.
     *
     * @param refused called for each failed write with its subject (the name to report, usually the
     *     key) and the error
     */
    public Writes(Deployment target, long requestBytesMax, BiConsumer<byte[], Refusal> refused) {
        this.target = target;
        this.requestBytesMax = requestBytesMax;
        this.refused = refused;
    }

    public static Refusal tooLarge(long requestBytes, long requestBytesMax) {
        return new Refusal(
                "an element needs a request of %s; the target accepts %s"
                        .formatted(Humanize.bytes(requestBytes), Humanize.bytes(requestBytesMax)));
    }

    /** Adds a write whose subject is its key. */
    public void add(Request request) {
        add(request.route, request);
    }

    public void add(byte[] subject, Request request) {
        if (request.bytes() > requestBytesMax) {
            refused.accept(subject, tooLarge(request.bytes(), requestBytesMax));
            return;
        }
        if (bytes + request.bytes() > Math.min(PIPELINE_BYTES, requestBytesMax)) {
            flush();
        }
        requests.add(request);
        subjects.add(subject);
        bytes += request.bytes();
    }

    /** Sends the queued writes, and waits for the replies. */
    public void flush() {
        List<Reply> replies = target.run(requests, null);
        for (int i = 0; i < replies.size(); i++) {
            Refusal refusal = replies.get(i).refusal();
            if (refusal != null) {
                refused.accept(subjects.get(i), refusal);
            }
        }
        requests.clear();
        subjects.clear();
        bytes = 0;
    }
}
