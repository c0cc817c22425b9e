package dev.logkv.build.standin;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * An operating system whose file rules a JVM on Linux can imitate. {@link StandInProvider} lists
 * the rules.
 */
public enum StandIn {
    WINDOWS("Windows 11", "\r\n", "There is not enough space on the disk"),
    MACOS("Mac OS X", "\n", "No space left on device");

    private static final String PROPERTY = "logkv.standIn";

    private static volatile boolean isDiskFull;

    private final String osName;
    private final String lineSeparator;
    private final String diskFullMessage;

    StandIn(String osName, String lineSeparator, String diskFullMessage) {
        this.osName = osName;
        this.lineSeparator = lineSeparator;
        this.diskFullMessage = diskFullMessage;
    }

    /** Returns the system that this JVM imitates, or null. */
    public static StandIn current() {
        String name = System.getProperty(PROPERTY);
        return name == null ? null : valueOf(name);
    }

    /** Returns the options of a JVM that imitates this system, as in .ci/stand-in.sh. */
    public List<String> jvmOptions() {
        return List.of(
                "-D" + PROPERTY + "=" + name(),
                "-Dos.name=" + osName,
                "-Dline.separator=" + lineSeparator,
                "-XX:+StartAttachListener",
                "-Dorg.graalvm.nativeimage.imagecode=",
                "-Djdk.attach.allowAttachSelf=true",
                "-Djava.nio.file.spi.DefaultFileSystemProvider=" + StandInProvider.class.getName());
    }

    /** Runs an action during which no file can grow. */
    public static void withFullDisk(Runnable action) {
        isDiskFull = true;
        try {
            action.run();
        } finally {
            isDiskFull = false;
        }
    }

    /** Returns a count that grows with each effective fsync of a file in this JVM. */
    public static long fsyncsOf(Path file) throws IOException {
        var provider = (StandInProvider) file.getFileSystem().provider();
        return StandInChannel.FSYNCS.getOrDefault(provider.keyOf(file), 0L);
    }

    static void checkSpace() throws IOException {
        if (isDiskFull) {
            throw new IOException(current().diskFullMessage);
        }
    }
}
