package dev.logkv.tests.platform;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A child process that holds a store's lock. It opens the store, prints {@link #OPEN} or the lock
 * error, and closes the store when its standard input ends.
 */
final class LockHolder {

    static final String OPEN = "open";

    private LockHolder() {}

    public static void main(String[] args) throws IOException {
        try (LogKV store = LogKV.open(Path.of(args[0]))) {
            store.put(new byte[] {1}, new byte[] {2});
            System.out.println(OPEN);
            while (System.in.read() >= 0) {
                // Wait for the end of the input.
            }
        } catch (LogKVException.Locked e) {
            System.out.println(e.getMessage());
        }
    }
}
