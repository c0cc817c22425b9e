package dev.logkv.jcache;

import org.jspecify.annotations.Nullable;

/** Closes what users have plugged into a cache, if it can be closed. */
final class Closing {

    private static final System.Logger LOG = System.getLogger(StoreAddress.LOGGER);

    private Closing() {}

    /** Closes all of them. Failures are logged, as JCache wants a cache to close in any case. */
    static void close(@Nullable Object... parts) {
        for (Object part : parts) {
            if (part instanceof AutoCloseable closeable) {
                try {
                    closeable.close();
                } catch (Exception e) {
                    LOG.log(System.Logger.Level.WARNING, "cannot close " + part, e);
                }
            }
        }
    }
}
