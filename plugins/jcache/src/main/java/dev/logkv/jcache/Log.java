package dev.logkv.jcache;

/** Logs the warnings of the JCache provider. */
final class Log {

    private static final System.Logger LOG = System.getLogger(StoreAddress.LOGGER);

    private Log() {}

    static void warn(String message) {
        LOG.log(System.Logger.Level.WARNING, message);
    }
}
