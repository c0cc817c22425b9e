package dev.logkv.tests.support;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;

/** Collects what the engine logs, and keeps it from the console. */
public final class LoggedMessages {

    private LoggedMessages() {}

    /** Runs a program, and returns the messages that it logs with a given text. */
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
