package dev.logkv.cli.console;

import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * The standard streams of a command, and its Ctrl-C flag. Results go to {@link #out} and
 * diagnostics to {@link #err}, both in UTF-8 and with LF line ends on every system.
 */
public final class Streams {

    private final InputStream in;
    private final Output out;
    private final PrintStream err;
    private final BooleanSupplier inIsTerminal;
    private final BooleanSupplier outIsTerminal;
    private final BooleanSupplier errIsTerminal;
    private volatile boolean isInterrupted;
    private boolean isSentElsewhere;
    private boolean isHidden;

    private Streams(
            InputStream in,
            Output out,
            PrintStream err,
            BooleanSupplier inIsTerminal,
            BooleanSupplier outIsTerminal,
            BooleanSupplier errIsTerminal) {
        this.in = in;
        this.out = out;
        this.err = err;
        this.inIsTerminal = inIsTerminal;
        this.outIsTerminal = outIsTerminal;
        this.errIsTerminal = errIsTerminal;
    }

    /** Returns the streams of this process. Terminals are detected lazily. */
    public static Streams ofProcess() {
        return new Streams(
                System.in,
                new Output(standard(FileDescriptor.out, WindowsConsole.OUTPUT)),
                text(standard(FileDescriptor.err, WindowsConsole.ERROR)),
                Terminals::isInputTerminal,
                Terminals::isOutputTerminal,
                Terminals::isErrorTerminal);
    }

    private static OutputStream standard(FileDescriptor descriptor, int windowsStream) {
        OutputStream bytes = new FileOutputStream(descriptor);
        return File.separatorChar == '\\' ? WindowsOutput.of(bytes, windowsStream) : bytes;
    }

    /** Returns streams that are not terminals. */
    public static Streams of(InputStream in, OutputStream out, OutputStream err) {
        return new Streams(in, new Output(out), text(err), () -> false, () -> false, () -> false);
    }

    /** Returns these streams with a different input, which is not a terminal. */
    public Streams withInput(InputStream input) {
        return new Streams(input, out, err, () -> false, outIsTerminal, errIsTerminal);
    }

    private static PrintStream text(OutputStream bytes) {
        return new PrintStream(bytes, true, StandardCharsets.UTF_8);
    }

    /** Returns standard input. */
    public InputStream in() {
        return in;
    }

    /** Returns the stream for results. */
    public Output out() {
        return out;
    }

    /** Returns the stream for diagnostics. */
    public PrintStream err() {
        return err;
    }

    /**
     * Runs a command with its results redirected, and returns its exit code.
     *
     * @param isWatched whether progress bars may be shown meanwhile
     */
    public int sendTo(OutputStream target, boolean isWatched, IntSupplier command) {
        isSentElsewhere = true;
        isHidden = !isWatched;
        try {
            return out.sendTo(target, command);
        } finally {
            isSentElsewhere = false;
            isHidden = false;
        }
    }

    /** Prints a one-line diagnostic, with control characters escaped. */
    public void say(String message) {
        err.print("logkv: " + KeyText.onOneLine(message) + "\n");
    }

    /** Asks the running command to stop. May be called by any thread. */
    public void interrupt() {
        isInterrupted = true;
    }

    /** Clears the interruption before the next command. */
    public void resume() {
        isInterrupted = false;
    }

    /** Returns whether the running command was asked to stop. */
    public boolean isInterrupted() {
        return isInterrupted;
    }

    /**
     * Checks for an interruption; long-running work calls this regularly.
     *
     * @throws Interruption if the command was asked to stop
     */
    public void checkInterrupted() {
        if (isInterrupted) {
            throw new Interruption();
        }
    }

    /** Returns whether both input and output are terminals. */
    public boolean isInteractive() {
        return inIsTerminal.getAsBoolean() && isOutTerminal();
    }

    /** Returns whether results go to a terminal. */
    public boolean isOutTerminal() {
        return !isSentElsewhere && outIsTerminal.getAsBoolean();
    }

    /**
     * Returns whether to use colours: on a terminal, unless NO_COLOR is set (https://no-color.org).
     */
    public boolean isColored() {
        String refused = System.getenv("NO_COLOR");
        return (refused == null || refused.isEmpty())
                && !"dumb".equals(System.getenv("TERM"))
                && isOutTerminal();
    }

    /** Returns whether standard error is a terminal that can show progress. */
    public boolean isWatched() {
        return !isHidden && !"dumb".equals(System.getenv("TERM")) && errIsTerminal.getAsBoolean();
    }
}
