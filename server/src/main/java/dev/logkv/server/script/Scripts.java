package dev.logkv.server.script;

import dev.logkv.server.acl.User;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Command;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.connection.Limits;
import dev.logkv.server.lane.Execution;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.node.BusyScripts;
import dev.logkv.server.node.Failures;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Interpreter;
import dev.logkv.server.spi.ScriptException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The node's cache of compiled scripts, by SHA-1. Scripts from {@code SCRIPT LOAD} stay until they
 * are flushed. Scripts cached only by {@code EVAL} are evicted in LRU order, so that a client that
 * generates scripts cannot exhaust the memory.
 *
 * <p>Shard threads look scripts up under this object's lock, and run them in the {@link
 * InterpreterPool}. Only the event loop adds or removes scripts.
 */
public final class Scripts {
    private static final int EVICTABLE_MAX = 1000;

    /** The estimated memory overhead of a compiled script, which is added to its source length. */
    private static final int SCRIPT_BYTES = 1024;

    /**
     * A cached script. Its source, {@code code}, is null unless shard threads may run the script.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Compiled(
            Interpreter.Script script, byte @Nullable [] code, ScriptHeader header, long bytes) {}

    private final Interpreter interpreter;
    private final InterpreterPool pool;
    private final ScriptRules rules;
    private final BusyScripts busyScripts;
    private final Statistics statistics;
    private final Failures failures;
    private final long bytesMax;
    private final long keptCodeBytesMax;
    private final Map<String, Compiled> loaded = new HashMap<>();
    private final SequencedMap<String, Compiled> evictable = new LinkedHashMap<>(16, 0.75f, true);

    /** The buffer for the replies to commands that a script calls on the event loop. */
    private final ReplyBuffer replies;

    private long loadedBytes;
    private long evictableBytes;

    /**
     * Creates an empty cache. {@link Limits#commandBytesMax} separately limits the loaded scripts,
     * the evictable scripts, and the reply to a nested command.
     *
     * @param factory a function that, given {@code n}, creates an interpreter with {@code 1/n} of
     *     the configured memory limit for a script run
     */
    public Scripts(
            IntFunction<Interpreter> factory,
            ScriptRules rules,
            BusyScripts busyScripts,
            Statistics statistics,
            Failures failures,
            Limits limits) {
        this.rules = rules;
        this.busyScripts = busyScripts;
        this.statistics = statistics;
        this.failures = failures;
        bytesMax = limits.commandBytesMax();
        keptCodeBytesMax =
                rules.isClustered() && limits.shardThreads() > 0 ? limits.shareBytes() : 0;
        replies = new ReplyBuffer(limits.commandBytesMax(), 64 << 10);
        pool = new InterpreterPool(() -> factory.apply(limits.shardThreads()), limits);
        interpreter = new LazyInterpreter(() -> factory.apply(1));
    }

    /** Closes the interpreters, after the server's threads have ended. */
    public void close() {
        pool.close();
        interpreter.close();
    }

    /** Compiles a script unless it is known, and returns its SHA-1. It may be evicted later. */
    public String add(Call call, byte[] source) {
        String sha = sha1(source);
        if (!has(sha)) {
            Execution.of(call).requireLoop();
            add(sha, source);
        }
        return sha;
    }

    private synchronized void add(String sha, byte[] source) {
        if (find(sha) == null) {
            Compiled compiled = compile(sha, source);
            while (!evictable.isEmpty()
                    && (evictable.size() >= EVICTABLE_MAX
                            || evictableBytes + compiled.bytes() > bytesMax)) {
                Compiled oldest = evictable.pollFirstEntry().getValue();
                evictableBytes -= oldest.bytes();
                oldest.script().close();
            }
            evictable.put(sha, compiled);
            evictableBytes += compiled.bytes();
        }
    }

    /** Like {@link #add}, but the script stays until the next {@link #flush}. */
    public synchronized String load(byte[] source) {
        String sha = sha1(source);
        add(sha, source);
        Compiled compiled = evictable.get(sha);
        if (compiled != null) {
            if (loadedBytes + compiled.bytes() > bytesMax) {
                throw new CommandException(
                        String.format(
                                Locale.ROOT,
                                "OOM the loaded scripts would exceed the limit of %,d bytes. Pass values as arguments, and free the scripts with SCRIPT FLUSH",
                                bytesMax));
            }
            evictable.remove(sha);
            evictableBytes -= compiled.bytes();
            loaded.put(sha, compiled);
            loadedBytes += compiled.bytes();
        }
        return sha;
    }

    /** Returns whether a script is known, by its SHA-1 in lower case. */
    public synchronized boolean has(String sha) {
        return loaded.containsKey(sha) || evictable.containsKey(sha);
    }

    public synchronized void flush() {
        pool.flush();
        for (Map<String, Compiled> scripts : List.of(loaded, evictable)) {
            scripts.values().forEach(compiled -> compiled.script().close());
            scripts.clear();
        }
        loadedBytes = 0;
        evictableBytes = 0;
    }

    public synchronized int count() {
        return loaded.size() + evictable.size();
    }

    /** Returns the native memory of scripts. */
    public long usedBytes() {
        return interpreter.usedBytes() + pool.usedBytes();
    }

    /** Returns the native memory of functions. */
    public long functionBytes() {
        return interpreter.functionBytes();
    }

    /**
     * Runs a script as the handler of a command, and writes its reply. As in Redis, the writes of a
     * script that ends with an error are kept. Only a limit, a kill or a failure of the store
     * undoes them.
     */
    public void run(Call call, String sha, List<byte[]> keys, List<byte[]> arguments) {
        Compiled compiled = find(sha);
        if (compiled == null) {
            // On a shard thread, retry on the event loop instead of failing. An EVAL's script may
            // have just been evicted or flushed, and only the loop can add it again.
            Execution.of(call).requireLoop();

            throw new CommandException("NOSCRIPT No matching script. Please use EVAL.");
        }
        boolean readOnly = compiled.header().begin(call);
        byte[] code = compiled.code();
        if (code == null || !Execution.of(call).isOffloaded()) {
            run(call, sha, compiled.script(), readOnly, keys, arguments);
            return;
        }
        try (InterpreterPool.Loan loan = pool.borrow()) {
            run(
                    call,
                    sha,
                    loan.script(sha, code, compiled.bytes()),
                    new ScriptInvocation(
                            rules,
                            busyScripts,
                            call,
                            sha,
                            keys,
                            arguments,
                            readOnly,
                            loan.replies()));
        }
    }

    /** Runs a compiled script or function on the event loop, and writes its reply. */
    void run(
            Call call,
            String name,
            Interpreter.Script script,
            boolean readOnly,
            List<byte[]> keys,
            List<byte[]> arguments) {
        Execution.of(call).requireLoop();
        run(
                call,
                name,
                script,
                new ScriptInvocation(
                        rules, busyScripts, call, name, keys, arguments, readOnly, replies));
    }

    private void run(
            Call call, String name, Interpreter.Script script, ScriptInvocation invocation) {
        Client client = Client.of(call);
        ClientSession session = ClientSession.of(call);
        Runnable restoreSession = session.save();
        try {
            writeReply(call, script.run(invocation));
        } catch (ScriptException e) {
            if (e.isOutOfMemory()) {
                // Retry on the event loop, since a shard thread has only part of the memory limit.
                Execution.of(call).requireLoop();
            }
            failures.logAbort(name, client, e);
            throw CommandException.abort(String.valueOf(e.getMessage()));
        } finally {
            // Keep the current user, because the ACL may have been reloaded while the script ran.
            User user = session.user();
            restoreSession.run(); // undoes any SELECT by the script
            session.setUser(user);
            invocation.end();
        }
    }

    /** Returns the event loop's interpreter. */
    Interpreter interpreter() {
        return interpreter;
    }

    private void writeReply(Call call, byte[] reply) {
        call.reply().encoded(reply);
        if (reply[0] == '-') {
            String error = Text.excerpt(reply).substring(1).stripTrailing();
            Command command = call.command();
            Execution.of(call)
                    .record(() -> {
                        statistics.addError(error);
                        statistics.add(command, Statistics.CommandCounter.FAILED_CALLS, 1);
                    });
        }
    }

    private synchronized @Nullable Compiled find(String sha) {
        Compiled compiled = loaded.get(sha);
        return compiled != null ? compiled : evictable.get(sha);
    }

    private Compiled compile(String sha, byte[] source) {
        ScriptHeader header = ScriptHeader.of(source);
        byte[] code = header.code(source);
        try {
            return new Compiled(
                    interpreter.compile(sha, code),
                    code.length < keptCodeBytesMax ? code : null,
                    header,
                    (long) source.length + SCRIPT_BYTES);
        } catch (ScriptException e) {
            throw new CommandException(String.valueOf(e.getMessage()));
        }
    }

    private static String sha1(byte[] source) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(source));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JVM has SHA-1", e);
        }
    }
}
