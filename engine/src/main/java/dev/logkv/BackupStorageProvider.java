package dev.logkv;

/** The service by which {@link Backup#at} finds the storage of a URL. */
public interface BackupStorageProvider {
    /** Returns the scheme of the URLs, such as {@code s3}. */
    String scheme();

    /**
     * Returns the storage of a URL, without sending a request.
     *
     * @throws IllegalArgumentException if the URL is malformed
     */
    BackupStorage open(String url);
}
