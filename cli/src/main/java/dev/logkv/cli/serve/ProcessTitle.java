package dev.logkv.cli.serve;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Removes arguments from the process list, which every user of the host can read. Linux reads them
 * from the process's memory, so they are overwritten there. The JVM has its own copy.
 */
final class ProcessTitle {
    /**
     * The position of {@code arg_start}, the memory address of the arguments, among the fields that
     * follow the process name in {@code /proc/self/stat}.
     */
    private static final int ARGUMENTS_ADDRESS = 45;

    private ProcessTitle() {}

    /**
     * Erases all arguments after an option's name. Returns false if the system does not allow it.
     */
    static boolean eraseAfter(String option) {
        try {
            String arguments = Files.readString(Path.of("/proc/self/cmdline"), ISO_8859_1);
            int found = arguments.indexOf("\0" + option);
            if (found < 0) {
                return true; // called from Java code, so the process list lacks the option
            }
            String stat = Files.readString(Path.of("/proc/self/stat"), ISO_8859_1);
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            int kept = found + 1 + option.length();
            try (var memory = new RandomAccessFile("/proc/self/mem", "rw")) {
                memory.seek(Long.parseLong(fields[ARGUMENTS_ADDRESS]) + kept);
                var secret = new byte[arguments.length() - kept];
                memory.readFully(secret);
                if (!arguments.endsWith(new String(secret, ISO_8859_1))) {
                    return false; // the address is wrong, as can happen under an emulator
                }
                memory.seek(memory.getFilePointer() - secret.length);
                memory.write(new byte[secret.length]);
                return true;
            }
        } catch (IOException | RuntimeException _) {
            return false;
        }
    }
}
