package dev.logkv.server.keyspace;

import dev.logkv.Range;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.BucketView;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Scan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The definitions of a keyspace's search indexes, and the one place that tells the indexes of
 * changed keys. Like a large value, an index has an id, under which its entries are stored. The
 * package {@code search} interprets the definitions and the entries. Not thread-safe.
 *
 * <p>The parsed definitions are cached. Every change stores a new random <i>stamp</i>, so one read
 * tells whether the cache is still valid after a rollback, or after another node has written.
 */
public final class Indexes {

    /** The parsed indexes of one database. Immutable. */
    public interface Maintainer {
        /** Makes the indexes agree with a key that is or was a hash or a JSON document. */
        void update(Item item);
    }

    /** Parses the definitions of one database. */
    public interface Parser {
        Maintainer parse(Keyspace keyspace, List<IndexDefinition> definitions);
    }

    /** The indexes of each partition that has any. */
    record Parsed(Bytes stamp, Map<Byte, Maintainer> byPartition) {}

    // On disk: never change.
    private static final byte[] STAMP_KEY = Text.bytes("indexes");
    private static final byte[] DEFINITION_PREFIX = Text.bytes("index\0");

    private static final Parsed NONE = new Parsed(new Bytes(Bytes.EMPTY), Map.of());

    /** The limit for all definitions of a store, which are kept on the heap. */
    private static final int DEFINITION_BYTES_MAX = 256 << 10;

    private final Keyspace keyspace;
    private @Nullable Parser parser;
    private Parsed parsed = NONE;
    private boolean isChecked;

    /** Whether this round has changed a definition. The change may still be rolled back. */
    private boolean isPending;

    Indexes(Keyspace keyspace) {
        this.keyspace = keyspace;
    }

    /** Sets the parser, without which no index is read or maintained. */
    public void parseWith(Parser newParser) {
        parser = newParser;
    }

    /** Returns the indexes of a database, or null if it has none. */
    public @Nullable Maintainer of(int database) {
        if (parser != null && (!isChecked || isPending)) {
            var stamp =
                    new Bytes(
                            Objects.requireNonNullElse(state().getShared(STAMP_KEY), Bytes.EMPTY));
            if (!stamp.equals(parsed.stamp())) {
                parsed = parse(parser, stamp);
            }
            isChecked = true;
        }
        return parsed.byPartition().isEmpty()
                ? null
                : parsed.byPartition().get(keyspace.partition(database));
    }

    /** Returns whether the current round has changed a definition. */
    public boolean isPending() {
        return isPending;
    }

    /** Returns whether any database has an index. */
    public boolean exist() {
        return !read(Range.prefix(DEFINITION_PREFIX)).isEmpty();
    }

    /** Returns the id for a new index. */
    public long newId(int database) {
        return keyspace.newId(database);
    }

    /** Adds or replaces a definition. */
    public void put(int database, IndexDefinition definition) {
        keyspace.raiseLayout(definition.layout());
        state().put(keyOf(database, definition.name()), definition.encode());
        if (read(Range.prefix(DEFINITION_PREFIX)).stream()
                        .mapToLong(each -> each.encode().length)
                        .sum()
                > DEFINITION_BYTES_MAX) {
            throw new CommandException(
                    "ERR the definitions of all indexes can have at most 256 KiB");
        }
        restamp();
    }

    /** Deletes a definition, but not the index's entries. */
    public void remove(int database, String name) {
        state().delete(keyOf(database, name));
        restamp();
    }

    /** Returns the entries of an index that are read by key. */
    public Elements records(long id) {
        return new Elements(keyspace.overlay().bucket(Layout.ELEMENTS), id);
    }

    /** Returns the entries of an index that are scanned; see {@link Item#scores}. */
    public Elements lists(long id) {
        return new Elements(keyspace.overlay().bucket(Layout.SCORES), id);
    }

    void update(int database, Item item) {
        Maintainer maintainer = of(database);
        if (maintainer != null) {
            maintainer.update(item);
        }
    }

    /** Deletes the definitions of a database. */
    void flush(int database) {
        state().deleteRange(Range.prefix(keyOf(database, "")));
        restamp();
    }

    /** Gives each index a new id, so that a server builds it again. */
    void restartAll() {
        for (int database = 0; database < Keyspace.DATABASES; database++) {
            for (IndexDefinition old : read(Range.prefix(keyOf(database, "")))) {
                put(
                        database,
                        IndexDefinition.of(old.name(), newId(database), old.words())
                                .withAliases(old.aliases()));
            }
        }
    }

    void beginRound() {
        isChecked &= !isPending;
        isPending = false;
    }

    void forgetStored() {
        isChecked = false;
    }

    /** Returns an action that gives the parser and the cache to another keyspace, on any thread. */
    Consumer<Indexes> sharing() {
        Parser knownParser = parser;
        Parsed known = parsed;
        return other -> {
            other.parser = knownParser;
            other.parsed = known;
        };
    }

    private Parsed parse(Parser with, Bytes stamp) {
        var byPartition = new HashMap<Byte, Maintainer>();
        read(Range.prefix(DEFINITION_PREFIX)).stream()
                .collect(Collectors.groupingBy(definition -> (byte) (definition.id() >>> 56)))
                .forEach((partition, definitions) ->
                        byPartition.put(partition, with.parse(keyspace, definitions)));
        return new Parsed(stamp, Map.copyOf(byPartition));
    }

    private List<IndexDefinition> read(Range range) {
        var definitions = new ArrayList<IndexDefinition>();
        try (Scan scan = state().scan(range)) {
            while (scan.next()) {
                definitions.add(IndexDefinition.decode(scan.value()));
            }
        }
        return definitions;
    }

    private void restamp() {
        isPending = true;
        state().put(STAMP_KEY, Bytes.ofLong(keyspace.random().nextLong()));
    }

    private byte[] keyOf(int database, String name) {
        byte[] prefix = Bytes.concat(DEFINITION_PREFIX, new byte[] {keyspace.partition(database)});
        return Bytes.concat(prefix, Names.stored(Text.bytes(name)));
    }

    private BucketView state() {
        return keyspace.overlay().bucket(Layout.STATE);
    }
}
