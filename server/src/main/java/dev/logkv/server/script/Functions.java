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
    /** A compiled library. Its functions are keyed by their lower-case names. */
    private record Compiled(Version version, int headerLength, Map<String, Function> functions) {}

    private final Interpreter interpreter;
    private final Scripts scripts;

    /** The compiled libraries, by name. The interpreter's memory limit bounds this cache. */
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

    /**
     * Stores several libraries. All replaced libraries are deleted first, so that a function can
     * move from one library to another.
     */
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

    /** Frees the compiled libraries whose names match, unless the command is undone. */
    public void release(Call call, Predicate<String> names) {
        cache.keySet().stream().filter(names).toList().forEach(name -> replace(call, name, null));
    }

    /**
     * Runs the function that a command names, like {@link Scripts#run}.
     *
     * @param endOfKeys supplies the argument index after the last key. It is called after the
     *     function is looked up, so that an unknown function is reported first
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
            // Load the keys now, and then forbid parking (undoing the request and retrying it after
            // a disk read), because changes to the library's variables cannot be undone.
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
                // Drop all compiled libraries. This library's variables may be half updated, and
                // the variables of any library may have exhausted the memory.
                clear();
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
                // Drop all compiled libraries, to free memory for the next attempt.
                clear();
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

    /**
     * Replaces a cached library, or removes it if {@code next} is null. If the command is undone,
     * the previous version is restored with its variables.
     */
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
