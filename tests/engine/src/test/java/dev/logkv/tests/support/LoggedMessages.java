package dev.logkv.tests.support;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;

/** Captures matching log messages of the engine and suppresses their console output. */
public final class LoggedMessages {

    private LoggedMessages() {}

    /** Runs a program, and returns the messages it logs that contain {@code text}. */
    public static List<String> containing(String text, Runnable program) {
        List<String> messages = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger("dev.logkv");
        logger.setFilter(
                line -> !(line.getMessage().contains(text) && messages.add(line.getMessage())));
        try {
            program.run();
        } finally {
            logger.setFilter(null);
        }
        return messages;
    }
}
