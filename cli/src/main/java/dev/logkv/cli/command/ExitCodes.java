package dev.logkv.cli.command;

/** The exit codes of the {@code logkv} command. Scripts rely on them: never renumber. */
public final class ExitCodes {

    /** Success. */
    public static final int OK = 0;

    /** A negative answer: for example, {@code get} found no key, or {@code demo} lost a write. */
    public static final int ABSENT = 1;

    /** Invalid arguments. */
    public static final int USAGE = 2;

    /** Stored data is corrupt; the message names the file and offset. */
    public static final int DAMAGE = 3;

    /**
     * The store or the output is unusable: the store or bucket does not exist, the store is open
     * elsewhere or was written by a newer release, a compressor is missing, or the disk is full or
     * failing.
     */
    public static final int UNUSABLE = 4;

    /** An input file is missing or malformed. */
    public static final int BAD_INPUT = 5;

    /** A bug in this program; {@code EX_SOFTWARE} in BSD's {@code sysexits.h}. */
    public static final int DEFECT = 70;

    /** Interrupted by Ctrl-C: 128 + SIGINT, as in a shell. */
    public static final int INTERRUPTED = 130;

    /** The reader of the output closed the pipe: 128 + SIGPIPE, as in a shell. */
    public static final int BROKEN_PIPE = 141;

    private ExitCodes() {}
}
