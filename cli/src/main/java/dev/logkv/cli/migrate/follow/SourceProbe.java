package dev.logkv.cli.migrate.follow;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.ElementLimit;
import dev.logkv.cli.migrate.connect.Login;
import dev.logkv.cli.migrate.connect.Node;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.RespInput;
import dev.logkv.cli.migrate.read.KeyReader;
import dev.logkv.cli.migrate.read.KeyState;
import dev.logkv.cli.migrate.report.Outage;
import dev.logkv.cli.migrate.report.ProgressReporter;
import dev.logkv.cli.migrate.report.Subject;
import dev.logkv.server.rdb.Payloads;
import dev.logkv.server.rdb.RdbException;
import dev.logkv.server.rdb.RdbValue;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads keys and the replication offset from the live source in a single transaction. Once the
 * replication stream has been applied up to that offset, the target must hold exactly the values
 * read.
 */
final class SourceProbe implements AutoCloseable {
    /** Payloads beyond this many bytes in one transaction go to a temporary file. */
    private static final long HEAP_BYTES_MAX = 4 << 20;

    /**
     * The result of one read transaction.
     *
     * @param lengths the length replies for keys whose content was not read, and whose {@link
     *     KeyState} therefore has no value
     */
    record Sample(long offset, List<KeyState> keys, Map<KeyState, Reply> lengths) {}

    private final Login login;
    private final Duration timeout;
    private final Deployment source;
    private final KeyReader reader;
    private final ReplicaLink link;
    private final ProgressReporter progress;
    private @Nullable Node node;

    SourceProbe(
            Login login,
            Duration timeout,
            Deployment source,
            ReplicaLink link,
            ProgressReporter progress) {
        this.progress = progress;
        this.login = login;
        this.timeout = timeout;
        this.source = source;
        this.link = link;
        reader = new KeyReader(source, false);
    }

    /** Returns the source's current offset. */
    long offset() {
        link.check();
        return offset(source.call(Request.keyless("INFO", "replication")));
    }

    /**
     * Splits keys of one database into batches, so that no transaction blocks the source for long.
     */
    List<List<KeyName>> split(List<KeyName> keys) {
        source.select(keys.getFirst().database());
        List<Reply> sizes =
                source.run(
                        keys.stream()
                                .map(key -> Request.keyless("MEMORY", "USAGE", key.name()))
                                .toList(),
                        null);
        List<List<KeyName>> parts = new ArrayList<>();
        long bytes = 0;
        for (int i = 0; i < keys.size(); i++) {
            Reply reply = sizes.get(i);
            long size =
                    reply.refusal() != null
                            ? HEAP_BYTES_MAX / 16
                            : reply.isNull() ? 0 : reply.number();
            bytes += size;
            if (parts.isEmpty() || bytes > HEAP_BYTES_MAX) {
                parts.add(new ArrayList<>());
                bytes = size;
            }
            parts.getLast().add(keys.get(i));
        }
        return parts;
    }

    /**
     * Reads keys of one database. For a trusted key (see {@link ChangedKeys}), reads only the
     * length and the expiry time.
     *
     * @param arena the arena into which large values are mapped from temporary files
     */
    Sample read(List<KeyName> keys, ChangedKeys changed, Arena arena) {
        link.check();
        List<Request> reads = new ArrayList<>(List.of(Request.keyless("INFO", "replication")));
        for (KeyName key : keys) {
            reads.addAll(reader.askDeadline(key.name()));
            reads.add(
                    Objects.requireNonNullElse(
                            changed.trustedLength(key), Request.of("DUMP", key.name())));
        }
        Iterator<Reply> replies = transact(keys.getFirst().database(), reads, arena).iterator();
        var sample = new Sample(offset(replies.next()), new ArrayList<>(), new LinkedHashMap<>());
        for (KeyName key : keys) {
            long deadline = reader.readDeadline(replies).number();
            if (changed.trustedLength(key) == null) {
                RdbValue value = decode(key, replies.next());
                sample.keys().add(KeyState.saved(key.name(), deadline, value, progress));
            } else {
                sample.lengths()
                        .put(new KeyState(key.name(), deadline, null, null), replies.next());
            }
        }
        return sample;
    }

    private long offset(Reply info) {
        Map<String, String> fields = info.info();
        if (!"master".equals(fields.get("role"))
                || !link.history().equals(fields.get("master_replid"))) {
            throw new Outage("the source is no longer the master that was followed", null);
        }
        return RespInput.number(':', ":" + fields.get("master_repl_offset"));
    }

    private static @Nullable RdbValue decode(KeyName key, Reply dump) {
        if (dump.isNull()) {
            return null;
        }
        MemorySegment payload =
                dump.value() instanceof MemorySegment mapped
                        ? mapped
                        : MemorySegment.ofArray(dump.bytes());
        try {
            RdbException.require(Payloads.isIntact(payload), "its checksum is wrong");
            return Payloads.value(payload, ElementLimit::check);
        } catch (RdbException e) {
            throw CommandFailure.unusable(
                    "cannot read the DUMP of "
                            + Subject.key(key.database(), key.name())
                            + ": "
                            + e.getMessage());
        }
    }

    private List<Reply> transact(int database, List<Request> reads, Arena arena) {
        Node open = node == null ? new Node(login, login.endpoint, timeout) : node;
        node = open;
        try {
            open.select(database);
            open.send(
                    Stream.of(
                                    List.of(Request.keyless("MULTI")),
                                    reads,
                                    List.of(Request.keyless("EXEC")))
                            .flatMap(List::stream)
                            .toList());
            List<Reply> replies = open.receive(reads.size() + 2, HEAP_BYTES_MAX, arena);
            replies.forEach(Reply::check);
            return replies.getLast().list();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    @Override
    public void close() {
        if (node != null) {
            node.close();
            node = null;
        }
    }
}
