package dev.logkv.server.spi;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Compiles and runs the scripts of {@code EVAL} and the functions of {@code FCALL}. It is used by
 * one thread at a time, which has a stack of 8 MiB.
 */
public interface Interpreter extends AutoCloseable {
    /**
     * The flags that a script or a function may declare, in the order in which Redis lists them.
     */
    List<String> FLAGS =
            List.of("no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys");

    /** The valid names of libraries and functions. */
    Pattern NAME = Pattern.compile("\\w+");

    /** The error for a name that does not match {@link #NAME}. */
    String INVALID_NAME =
            "Library names can only contain letters, numbers, or underscores(_) and must be at least one character long";

    /** What a library declares about a function. The strings have one character per byte. */
    record Declaration(String name, @Nullable String description, List<String> flags) {}

    /**
     * A compiled function.
     *
     * @param hasState whether it can reach variables that outlast a run
     */
    record Function(Declaration declaration, boolean hasState, Script script) {}

    /**
     * The limits of one run of a script.
     *
     * @param time how long it may run
     * @param memoryBytes what it may allocate, in addition to the compiled scripts
     * @param transferBytes the size of its reply, and of each command that it calls
     */
    record Limits(Duration time, long memoryBytes, int transferBytes) {}

    /** A compiled script. */
    interface Script extends AutoCloseable {
        /**
         * Runs the script, and returns its reply, encoded in the client's protocol. An error that
         * the script raises or returns is a reply like any other.
         *
         * <p>An exception from the invocation ends the script, which cannot catch it, and is
         * rethrown.
         *
         * @throws ScriptException if it exceeds a limit; the server undoes its effects
         */
        byte[] run(Invocation invocation);

        /** Frees the compiled code. */
        @Override
        void close();
    }

    /** The input of one run, and its access to the server. */
    interface Invocation {
        List<byte[]> keys();

        List<byte[]> arguments();

        /** Returns whether the client expects the script's reply in RESP3. */
        boolean isResp3();

        /** Returns the seed of {@code math.random}, which is the same if the run is repeated. */
        long randomSeed();

        /**
         * Runs a command, and returns its encoded reply, which may be an error. The buffer is
         * backed by an array, and is valid until the next call.
         *
         * @param request the command's name and arguments; the server may retain the arrays
         */
        ByteBuffer call(byte[][] request, boolean resp3);

        /**
         * Returns whether the client's user may run a command, as the reply {@code :1} or {@code
         * :0}; or an error reply, if the command or its arity is invalid.
         */
        ByteBuffer mayCall(byte[][] request);

        /**
         * Lets the server act during a long run, on the script's thread. The interpreter calls it
         * within a second, and then every few milliseconds. This method must not start a script.
         *
         * @param elapsed how long the script has run, which is less than its time limit
         * @throws ScriptException to abort the script
         */
        void whileRunning(Duration elapsed);
    }

    /**
     * Compiles a script.
     *
     * @param sha the SHA-1 of the source in lower case, for use in error replies
     * @param source Lua text, in which the server has blanked a leading {@code #!} line
     * @throws ScriptException if it does not compile
     */
    Script compile(String sha, byte[] source);

    /**
     * Runs the code of a library, and returns the functions that it registers. Their names are
     * unique, ignoring case. The caller closes their scripts.
     *
     * @param source as for {@link #compile}
     * @throws ScriptException if it does not compile, fails, or exceeds a limit
     */
    List<Function> load(byte[] source);

    /** Returns the native memory of scripts. */
    long usedBytes();

    /** Returns the native memory of functions. */
    long functionBytes();

    @Override
    void close();
}
