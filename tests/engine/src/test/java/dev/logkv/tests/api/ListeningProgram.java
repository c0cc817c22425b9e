package dev.logkv.tests.api;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Verification;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * A child program that receives store callbacks where they could deadlock: during class
 * initialization, or in a listener that exits the JVM.
 */
final class ListeningProgram {

    static final String OPEN = "open";
    static final String EXIT = "exit";
    static final int EXIT_CODE = 7;

    private static final Logger LOGGER = Logger.getLogger("dev.logkv");

    private static Path directory = Path.of("");

    private ListeningProgram() {}

    /**
     * Runs one scenario.
     *
     * @param args {@link #OPEN} or {@link #EXIT}, and the store directory
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        directory = Path.of(args[1]);
        switch (args[0]) {
            case OPEN -> {
                System.out.println(Opening.SOUND.isSound());
                System.out.println(Opening.STORE.get(new byte[] {1}) != null);
            }
            case EXIT -> failWithListenerThatExits();
            default -> throw new IllegalArgumentException(args[0]);
        }
    }

    /** While a class is being initialized no other thread can run any code of it. */
    private static final class Opening {

        static final Verification SOUND;
        static final LogKV STORE;

        static {
            LOGGER.setLevel(Level.FINE);
            LOGGER.setFilter(ignored -> false);
            SOUND = LogKV.verify(directory, (ignored, unused) -> {});
            STORE = LogKV.open(directory, Options.builder().eventListener(ignored -> {}).build());
        }
    }

    private static void failWithListenerThatExits() throws IOException, InterruptedException {
        LOGGER.setLevel(Level.OFF);
        Options options =
                Options.builder()
                        .segmentBytes(Options.SEGMENT_BYTES_MIN)
                        .eventListener(ignored -> System.exit(EXIT_CODE))
                        .build();
        LogKV store = LogKV.open(directory, options);
        Runtime.getRuntime().addShutdownHook(new Thread(store::close));
        Files.move(directory, directory.resolveSibling("moved"));
        try {
            while (true) {
                store.put(new byte[1], new byte[1_000]);
            }
        } catch (LogKVException e) {
            new CountDownLatch(1).await(); // the listener exits the JVM
        }
    }
}
