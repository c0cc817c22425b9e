package dev.logkv.jcache;

import org.jspecify.annotations.Nullable;

/**
 * Closes user-supplied objects, such as loaders and listeners, if they are {@link AutoCloseable}.
 */
final class Closing {

    private static final System.Logger LOG = System.getLogger(StoreAddress.LOGGER);

    private Closing() {}

    /** Closes every part. Failures are only logged, because JCache requires closing to complete. */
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
