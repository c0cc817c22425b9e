package dev.logkv.cli.migrate.read;

import dev.logkv.cli.migrate.connect.Clocks;
import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Inventory;
import dev.logkv.cli.migrate.connect.Pager;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.ValueType;
import dev.logkv.cli.migrate.connect.ValueType.Page;
import dev.logkv.cli.migrate.read.KeyState.Elements;
import dev.logkv.cli.migrate.read.KeyState.Unreadable;
import dev.logkv.cli.migrate.report.ProgressReporter;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.server.rdb.RdbDocument;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the source's selected database. Small values are read in pipelines, and the others
 * only when their {@link KeyState} is used.
 */
public final class ScannedKeys {

    /** Values with fewer elements than this are small. */
    private static final int PREVIEW_COUNT = 512;

    /** A key with the reply to {@code TYPE}. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record TypedKey(byte[] name, Reply type) {
        boolean is(String typeName) {
            return type.refusal() == null && type.text().equals(typeName);
        }

        @Nullable ValueType valueType() {
            return type.refusal() == null ? ValueType.named(type.text()) : null;
        }
    }

    /**
     * The result of a key's first, pipelined read.
     *
     * @param whole the complete value, or null if it must be read separately
     */
    private record Preview(TypedKey key, @Nullable Page whole, Reply deadline) {}

    private final Deployment source;
    private final ProgressReporter progress;
    private final KeyReader reader;
    private final boolean readsDocuments;
    private final Pager pager = new Pager();

    public ScannedKeys(
            Deployment source, int database, boolean readsDocuments, ProgressReporter progress) {
        this.readsDocuments = readsDocuments;
        this.source = source;
        this.progress = progress;
        reader = new KeyReader(source, new Inventory(source).mayHaveExpiringFields(database));
    }

    /**
     * Visits small keys in batches, and large ones singly, so that a retry repeats little.
     *
     * @param pattern selects the keys; null for all
     * @return the sum of the visitor's results
     */
    public long forEach(byte @Nullable [] pattern, ToLongFunction<List<KeyState>> visitor) {
        return new KeyScan(source, pattern, progress).run(names -> visit(types(names), visitor));
    }

    /** Returns a {@link KeyState} without a value for each given key that the source lacks. */
    public List<KeyState> absentAmong(List<byte[]> names) {
        return types(names).stream()
                .filter(key -> key.is("none"))
                .map(key -> new KeyState(key.name(), Clocks.ABSENT, null, reader))
                .toList();
    }

    private List<TypedKey> types(List<byte[]> names) {
        List<Request> requests = names.stream().map(name -> Request.of("TYPE", name)).toList();
        List<Reply> types = progress.retry(() -> source.run(requests, null));
        return IntStream.range(0, names.size())
                .mapToObj(i -> new TypedKey(names.get(i), types.get(i)))
                .toList();
    }

    private long visit(List<TypedKey> keys, ToLongFunction<List<KeyState>> visitor) {
        long sum = 0;
        for (int done = 0; done < keys.size(); ) {
            List<TypedKey> rest = keys.subList(done, keys.size());
            List<Preview> previews = progress.retry(() -> firstPreviews(rest));
            List<KeyState> small = new ArrayList<>();
            for (Preview preview : previews) {
                KeyState key = state(preview);
                if (key.isOnePage()) {
                    small.add(key);
                } else if (key.value() != null) {
                    sum += visitor.applyAsLong(List.of(key));
                }
            }
            sum += visitor.applyAsLong(small);
            done += previews.size();
            progress.advance(previews.size());
        }
        return sum;
    }

    /** Reads the first keys of a list, as many as fit in the size limit for one pipeline. */
    private List<Preview> firstPreviews(List<TypedKey> keys) {
        try {
            return pager.next(
                    count -> previews(keys.subList(0, Math.min(count, keys.size())), true));
        } catch (Refusal _) {
            // Even one key's first page is too large, so read only that key's deadline.
            return previews(keys.subList(0, 1), false);
        }
    }

    /**
     * Reads the first page and the deadline of each key in one pipeline. The deadline is read
     * second, so that it reveals a key that expired before its value was read.
     */
    private List<Preview> previews(List<TypedKey> keys, boolean withValues) {
        List<Request> requests = new ArrayList<>();
        for (TypedKey key : keys) {
            ValueType type = key.valueType();
            if (type != null && withValues) {
                requests.add(type.read(key.name(), ValueType.START, PREVIEW_COUNT));
            } else if (isDocument(key) && withValues) {
                requests.add(Documents.read(key.name()));
            }
            requests.addAll(reader.askDeadline(key.name()));
        }
        Iterator<Reply> replies = source.run(requests, withValues ? pager : null).iterator();
        List<Preview> previews = new ArrayList<>();
        for (TypedKey key : keys) {
            ValueType type = key.valueType();
            boolean isRead = withValues && (type != null || isDocument(key));
            Page whole = isRead ? whole(type, replies.next()) : null;
            previews.add(new Preview(key, whole, reader.readDeadline(replies)));
        }
        addFieldDeadlines(previews);
        return previews;
    }

    /**
     * Returns the page if the reply holds the complete value, or else null. An error also yields
     * null, so that the value is read again later, in smaller pages if necessary.
     *
     * @param type null for a document, whose text is the page's only item
     */
    private static @Nullable Page whole(@Nullable ValueType type, Reply reply) {
        if (type == null) {
            return reply.value() instanceof byte[] text
                    ? new Page(ValueType.START, List.of(text), null)
                    : null;
        }
        Page page =
                reply.refusal() == null ? type.page(reply, ValueType.START, PREVIEW_COUNT) : null;
        return page != null && page.next() == null ? page : null;
    }

    private void addFieldDeadlines(List<Preview> previews) {
        Map<Integer, Page> hashes = new TreeMap<>();
        List<Request> requests = new ArrayList<>();
        for (int i = 0; i < previews.size(); i++) {
            TypedKey key = previews.get(i).key();
            Page page = previews.get(i).whole();
            if (page != null
                    && !page.items().isEmpty()
                    && reader.readsFieldDeadlines(key.valueType())) {
                hashes.put(i, page);
                requests.add(FieldDeadlines.ask(key.name(), page));
            }
        }
        Iterator<Reply> replies = source.run(requests, null).iterator();
        hashes.forEach((i, page) -> {
            Reply reply = replies.next();
            Page whole = reply.refusal() == null ? FieldDeadlines.with(page, reply) : null;
            previews.set(i, new Preview(previews.get(i).key(), whole, previews.get(i).deadline()));
        });
    }

    private boolean isDocument(TypedKey key) {
        return readsDocuments && key.is(RdbDocument.TYPE);
    }

    private KeyState state(Preview preview) {
        byte[] name = preview.key().name();
        try {
            long deadline = preview.deadline().number();
            return new KeyState(
                    name, deadline, deadline == Clocks.ABSENT ? null : value(preview), reader);
        } catch (Refusal e) {
            return new KeyState(name, Clocks.NEVER, new Unreadable(e), reader);
        }
    }

    private KeyState.Value value(Preview preview) {
        byte[] name = preview.key().name();
        Page whole = preview.whole();
        if (isDocument(preview.key())) {
            return whole == null
                    ? new KeyState.Document(false, () -> source.call(Documents.read(name)).bytes())
                    : new KeyState.Document(true, whole.items()::getFirst);
        }
        ValueType type = preview.key().valueType();
        if (type == null) {
            return preview.key().is("stream")
                    ? new KeyState.Stream(new StreamReader(source, name, progress))
                    : Unreadable.ofType(preview.key().type().text());
        }
        boolean mayExpire = reader.readsFieldDeadlines(type);
        if (whole != null) {
            long length = type.extent(whole.items());
            return new Elements(
                    type, true, mayExpire, () -> length, visitor -> visitor.accept(whole));
        }
        return new Elements(
                type,
                false,
                mayExpire,
                () -> source.call(type.length(name)).number(),
                visitor -> reader.forEachPage(type, name, visitor));
    }
}
