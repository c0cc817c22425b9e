package dev.logkv.jcache;

import java.text.MessageFormat;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.logging.Filter;
import java.util.logging.Logger;

/** Captures and suppresses the module's log messages until it is closed. */
final class Warnings implements AutoCloseable {

    private final Logger logger = Logger.getLogger(StoreAddress.LOGGER);
    private final Filter filter = logger.getFilter();
    private final List<String> lines = Collections.synchronizedList(new ArrayList<>());

    Warnings() {
        logger.setFilter(line -> {
            Object[] parameters = line.getParameters();
            lines.add(
                    parameters == null
                            ? line.getMessage()
                            : new MessageFormat(line.getMessage(), Locale.ROOT).format(parameters));
            return false;
        });
    }

    List<String> lines() {
        return List.copyOf(lines);
    }

    @Override
    public void close() {
        logger.setFilter(filter);
    }
}
