package dev.logkv.server.script;

import dev.logkv.server.command.Call;
import dev.logkv.server.lane.Execution;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.script.StoredLibraries.Version;
import dev.logkv.server.spi.Interpreter;
import dev.logkv.server.spi.Interpreter.Function;
import dev.logkv.server.spi.ScriptException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Loads and calls functions. Only the {@link StoredLibraries} say which exist; the node's compiled
 * libraries are a cache. Each call reads its library's digest from the store, and compiles the code
 * if the cache has another version. A restart, a failover or a failed commit therefore needs no
 * invalidation.
 */
public final class Functions {
    /** The functions are by their names in lower case. */
    private record Compiled(Version version, int headerLength, Map<String, Function> functions) {}

    private final Interpreter interpreter;
    private final Scripts scripts;

    /** By the names of the libraries. The interpreter's memory limit bounds it. */
    private final Map<String, Compiled> cache = new HashMap<>();

    public Functions(Scripts scripts) {
        interpreter = scripts.interpreter();
        this.scripts = scripts;
    }

    /** Stores a library, and returns its name. */
    public String load(Call call, byte[] code, boolean replaces) {
        var stored = new StoredLibraries(call.keyspace());
        dropDeleted(stored);
        return add(call, stored, code, replaces);
    }

    /** Stores several libraries. A function may move between those that they replace. */
    public void restore(Call call, List<byte[]> codes, boolean replaces) {
        var stored = new StoredLibraries(call.keyspace());
        dropDeleted(stored);
        for (byte[] code : codes) {
            String name = LibraryHeader.of(code).name();
            if (stored.delete(name) && !replaces) {
                throw new CommandException("ERR Library " + name + " already exists");
            }
        }
        codes.forEach(code -> add(call, stored, code, false));
    }

    /** Frees the compiled libraries with some names, unless the command is undone. */
    public void release(Call call, Predicate<String> names) {
        cache.keySet().stream().filter(names).toList().forEach(name -> replace(call, name, null));
    }

    /**
     * Runs the function that a command names, like {@link Scripts#run}.
     *
     * @param endOfKeys returns the index after the last key. An unknown function fails before it
     */
    public void run(Call call, IntSupplier endOfKeys) {
        var stored = new StoredLibraries(call.keyspace());
        String name = Text.of(call.argument(1)).toLowerCase(Locale.ROOT);
        Version version = stored.find(name);
        Compiled library = version == null ? null : current(stored, version);
        Function function = library == null ? null : library.functions().get(name);
        if (library == null || function == null) {
            throw new CommandException("ERR Function not found");
        }
        int end = endOfKeys.getAsInt();
        List<byte[]> keys = call.arguments(3, end);
        boolean readOnly =
                new ScriptHeader(library.headerLength(), function.declaration().flags())
                        .begin(call);
        if (function.hasState()) {
            // No savepoint undoes the library's variables, so the request can only park before.
            keys.forEach(call.database()::load);
            Execution.of(call).forbidParking();
        }
        try {
            scripts.run(
                    call,
                    function.declaration().name(),
                    function.script(),
                    readOnly,
                    keys,
                    call.arguments(end));
        } catch (RuntimeException | Error e) {
            if (function.hasState()) {
                clear(); // its variables may be half changed, and any library's may fill the memory
            }
            throw e;
        }
    }

    private String add(Call call, StoredLibraries stored, byte[] code, boolean replaces) {
        String name = LibraryHeader.of(code).name();
        if (stored.delete(name) && !replaces) {
            throw new CommandException("ERR Library '" + name + "' already exists");
        }
        Compiled compiled;
        try {
            compiled = compile(code);
        } catch (ScriptException e) {
            throw new CommandException(String.valueOf(e.getMessage()));
        }
        replace(call, name, compiled);
        stored.add(
                compiled.version(),
                compiled.functions().values().stream().map(Function::declaration).toList(),
                code);
        return name;
    }

    /** Frees the memory of libraries that were deleted while another node was the leader. */
    private void dropDeleted(StoredLibraries stored) {
        for (String name : List.copyOf(cache.keySet())) {
            if (!stored.has(name)) {
                close(cache.remove(name));
            }
        }
    }

    private Compiled current(StoredLibraries stored, Version version) {
        Compiled compiled = cache.get(version.library());
        if (compiled == null || !compiled.version().equals(version)) {
            byte[] code = stored.code(version.library());
            close(cache.remove(version.library()));
            try {
                compiled = compile(code);
            } catch (ScriptException e) {
                clear(); // the next attempt has all the memory
                throw CommandException.abort(String.valueOf(e.getMessage()));
            }
            cache.put(version.library(), compiled);
        }
        return compiled;
    }

    private Compiled compile(byte[] code) {
        LibraryHeader header = LibraryHeader.of(code);
        var functions = new TreeMap<String, Function>();
        for (Function function :
                interpreter.load(Arrays.copyOfRange(code, header.length(), code.length))) {
            functions.put(function.declaration().name().toLowerCase(Locale.ROOT), function);
        }
        if (functions.isEmpty()) {
            throw new CommandException("ERR No functions registered");
        }
        return new Compiled(Version.of(header.name(), code), header.length(), functions);
    }

    /** The previous version, with its variables, comes back if the command is undone. */
    private void replace(Call call, String name, @Nullable Compiled next) {
        Compiled previous = swap(name, next);
        Execution.of(call).onUndo(() -> close(swap(name, previous)));
        call.defer(() -> close(previous));
    }

    private @Nullable Compiled swap(String name, @Nullable Compiled next) {
        return next == null ? cache.remove(name) : cache.put(name, next);
    }

    private void clear() {
        cache.values().forEach(Functions::close);
        cache.clear();
    }

    private static void close(@Nullable Compiled library) {
        if (library != null) {
            library.functions().values().forEach(function -> function.script().close());
        }
    }
}
