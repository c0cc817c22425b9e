package dev.logkv.tests.cluster.workload;

import dev.logkv.tests.cluster.history.Request;
import java.time.Duration;
import java.util.List;

/** Translates requests into commands. */
final class Commands {
    /** A time to live that never ends in a run, unless a node follows its wrong clock. */
    static final Duration LONG_EXPIRY = Duration.ofDays(1);

    private static final String BLOCK_SECONDS = "0.1";

    private Commands() {}

    static Object[] of(Request request) {
        String key = request.key();
        String bucket = ShardKeys.tagOf(key);
        String value = request.value();
        long seconds = LONG_EXPIRY.toSeconds();
        long millis = Request.Action.EXPIRY.toMillis();
        List<?> command =
                switch (request.action()) {
                    case APPEND, PUSH -> List.of("RPUSH", key, value);
                    case READ_LIST, READ_QUEUE -> List.of("LRANGE", key, 0, -1);
                    case LENGTH -> List.of("LLEN", key);
                    case POP -> List.of("BLPOP", key, BLOCK_SECONDS);
                    case PUT -> List.of("KV.PUT", bucket, key, value, "EX", seconds);
                    case PUT_EXPIRING -> List.of("KV.PUT", bucket, key, value, "PX", millis);
                    case CAS -> List.of("KV.CAS", bucket, key, request.expected(), value);
                    case GET -> List.of("KV.GET", bucket, key);
                    case EXPIRE -> throw new IllegalArgumentException(request.toString());
                };
        return command.toArray();
    }
}
