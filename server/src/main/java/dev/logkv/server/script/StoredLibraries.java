package dev.logkv.server.script;

import dev.logkv.Range;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.keyspace.Names;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Interpreter.Declaration;
import dev.logkv.server.storage.BucketView;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Scan;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The function libraries of one store, as one command sees them. They belong to no database and no
 * slot. Layout: docs/format/server.md.
 */
public final class StoredLibraries {
    /**
     * Identifies one version of a library by its name and code.
     *
     * @param digest the SHA-256 of its code
     */
    record Version(String library, Bytes digest) {
        static Version of(String library, byte[] code) {
            return new Version(library, new Bytes(Names.sha256(code)));
        }
    }

    // On disk: never change.
    private static final String PREFIX = "library";
    private static final byte[] DECLARATIONS = Text.bytes(PREFIX + "\0");
    private static final byte[] CODE = Layout.libraryCodePrefix();
    private static final byte[] FUNCTIONS = Text.bytes(PREFIX + "\2");
    private static final int DIGEST_BYTES = 32;

    private final Keyspace keyspace;

    public StoredLibraries(Keyspace keyspace) {
        this.keyspace = keyspace;
    }

    /** Visits the libraries in the order of their names, which is the same in every shard. */
    public void forEach(Consumer<Library> visitor) {
        try (Scan scan = state().scan(Range.prefix(DECLARATIONS))) {
            while (scan.next()) {
                visitor.accept(Library.decode(scan.value()));
            }
        }
    }

    /** Returns the code of a library that exists, including its {@code #!} header line. */
    public byte[] code(String library) {
        byte[] code = state().get(key(CODE, library));
        if (code == null) { // a repair of the store can lose single entries
            throw new CommandException(
                    "CORRUPT the code of the library "
                            + library
                            + " is missing; load it with REPLACE");
        }
        return code;
    }

    /** Deletes a library, and returns whether it existed. */
    public boolean delete(String library) {
        byte[] stored = state().get(key(DECLARATIONS, library));
        if (stored == null) {
            return false;
        }
        Library.decode(stored)
                .functions()
                .forEach(function -> state().delete(functionKey(function.name())));
        state().delete(key(DECLARATIONS, library));
        state().delete(key(CODE, library));
        return true;
    }

    /** Deletes all libraries. It writes nothing if there are none. */
    public void clear() {
        Range all = Range.prefix(Text.bytes(PREFIX));
        try (Scan scan = state().scan(all)) {
            if (!scan.next()) {
                return;
            }
        }
        state().deleteRange(all);
    }

    boolean has(String library) {
        return state().contains(key(DECLARATIONS, library));
    }

    /** Returns the library that defines a function, or null. The name is case-insensitive. */
    @Nullable Version find(String function) {
        byte[] stored = state().get(functionKey(function));
        return stored == null
                ? null
                : new Version(
                        Text.of(stored).substring(DIGEST_BYTES),
                        new Bytes(Arrays.copyOf(stored, DIGEST_BYTES)));
    }

    /** Adds a new library, or fails if one of its function names is already in use. */
    void add(Version version, List<Declaration> functions, byte[] code) {
        keyspace.raiseLayout();
        String name = version.library();
        byte[] reference = Bytes.concat(version.digest().array(), Text.bytes(name));
        for (Declaration function : functions) {
            if (find(function.name()) != null) {
                throw new CommandException("ERR Function " + function.name() + " already exists");
            }
            state().put(functionKey(function.name()), reference);
        }
        state().put(key(DECLARATIONS, name), new Library(name, functions).encode());
        state().put(key(CODE, name), code);
    }

    private BucketView state() {
        return keyspace.overlay().bucket(Layout.STATE);
    }

    private static byte[] functionKey(String name) {
        return key(FUNCTIONS, name.toLowerCase(Locale.ROOT));
    }

    private static byte[] key(byte[] prefix, String name) {
        return Bytes.concat(prefix, Names.stored(Text.bytes(name)));
    }
}
