package dev.logkv.s3;

import dev.logkv.BackupStorage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.ObjectStorageClass;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.DateUtils;

/**
 * Stores backups under a prefix of an S3 bucket. {@link dev.logkv.Backup#at} creates an instance;
 * use this class to configure the client yourself. Thread-safe.
 *
 * <p>Every object is written with one request, so no multipart upload can be left behind.
 */
public final class S3Storage implements BackupStorage {
    /** The most keys that one {@code DeleteObjects} request may contain. */
    private static final int DELETIONS_MAX = 1_000;

    /**
     * The maximum prefix length. The prefix and an object's name must together fit into an S3 key
     * of 1,024 bytes.
     */
    private static final int PREFIX_CHARS_MAX = 256;

    private static final int CONFLICT_ATTEMPTS_MAX = 5;
    private static final int BAD_REQUEST = 400;
    private static final int METHOD_NOT_ALLOWED = 405;
    private static final int CONFLICT = 409;
    private static final int PRECONDITION_FAILED = 412;
    private static final int RANGE_NOT_SATISFIABLE = 416;

    private static final Set<ObjectStorageClass> ARCHIVES =
            EnumSet.of(ObjectStorageClass.GLACIER, ObjectStorageClass.DEEP_ARCHIVE);

    private final S3Client client;
    private final String bucket;
    private final Uploads uploads;

    /**
     * Whether objects are deleted one at a time, because the server has refused a {@code
     * DeleteObjects} request. Some servers do not support that operation.
     */
    private volatile boolean deletesSingly;

    /** The prefix of all object keys. It is empty, or ends with a slash. */
    private final String root;

    /**
     * Creates a storage in an existing bucket.
     *
     * @param client the S3 client, which is responsible for retries and timeouts; the caller closes
     *     it
     * @param prefix empty, or a path such as {@code backups/orders}
     */
    public S3Storage(S3Client client, String bucket, String prefix) {
        this(client, bucket, prefix, Uploads.DEFAULT);
    }

    S3Storage(S3Client client, String bucket, String prefix, Uploads uploads) {
        this.uploads = uploads;
        this.client = client;
        this.bucket = bucket;
        this.root = prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/";
        if (prefix.length() > PREFIX_CHARS_MAX
                || ("/" + root).matches("(?s).*(/\\.{0,2}/|\\p{Cntrl}).*")) {
            throw new IllegalArgumentException(
                    "the prefix must have at most 256 characters, no control character, and no level that is empty, '.' or '..'");
        }
    }

    @Override
    public String location() {
        return ("s3://" + bucket + "/" + root).replaceFirst("/$", "");
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        try {
            client.putObject(upload(name, content).build(), body(content));
        } catch (SdkException | UncheckedIOException e) {
            throw Failures.of("PutObject", e);
        }
    }

    @Override
    public boolean putIfAbsent(String name, byte[] content) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                client.putObject(upload(name, content).ifNoneMatch("*").build(), body(content));
                return true;
            } catch (SdkException | UncheckedIOException e) {
                if (Failures.status(e) == PRECONDITION_FAILED) {
                    return false;
                }
                if (Failures.status(e) == Failures.NOT_IMPLEMENTED) {
                    throw new IOException(
                            Failures.of("PutObject", e).getMessage()
                                    + ". If the storage lacks conditional writes (If-None-Match), give --backup-single-writer (Backup.asOnlyWriter)",
                            e);
                }
                // Retry after a conflict with a concurrent request, because that response does not
                // say whether the object exists.
                if (Failures.status(e) != CONFLICT || attempt == CONFLICT_ATTEMPTS_MAX) {
                    throw Failures.of("PutObject", e);
                }
            }
        }
    }

    private PutObjectRequest.Builder upload(String name, byte[] content) {
        return uploads.put(content).bucket(bucket).key(root + name);
    }

    @Override
    public boolean copy(String source, String name) throws IOException {
        try {
            client.copyObject(
                    uploads.copy()
                            .sourceBucket(bucket)
                            .sourceKey(root + source)
                            .destinationBucket(bucket)
                            .destinationKey(root + name)
                            .build());
            return true;
        } catch (SdkException | UncheckedIOException e) {
            if (Failures.of("CopyObject", e) instanceof Unavailable outage) {
                throw outage;
            }
            return false;
        }
    }

    /**
     * Returns a request body for the bytes. Unlike {@link RequestBody#fromBytes}, it does not copy
     * them.
     */
    private static RequestBody body(byte[] content) {
        return RequestBody.fromContentProvider(
                () -> new ByteArrayInputStream(content),
                content.length,
                "application/octet-stream");
    }

    @Override
    public byte @Nullable [] get(String name, long offset, int bytesMax) throws IOException {
        String range =
                offset == 0 && bytesMax == Integer.MAX_VALUE
                        ? null
                        : "bytes=" + offset + "-" + (offset + bytesMax - 1);
        try {
            return client.getObject(
                    request -> request.bucket(bucket).key(root + name).range(range),
                    S3Storage::read);
        } catch (NoSuchKeyException e) {
            return null;
        } catch (SdkException | UncheckedIOException e) {
            if (Failures.status(e) == RANGE_NOT_SATISFIABLE) {
                return new byte[0];
            }
            throw Failures.of("GetObject", e);
        }
    }

    /**
     * Reads a response body. Throws a retryable exception if the connection ends early, so that a
     * partial download is not mistaken for a truncated object.
     */
    private static byte[] read(GetObjectResponse response, AbortableInputStream in) {
        try {
            if (response.contentLength() == null) {
                return in.readAllBytes();
            }
            byte[] content = new byte[Math.toIntExact(response.contentLength())];
            if (in.readNBytes(content, 0, content.length) < content.length) {
                throw new IOException("the reply ends early");
            }
            return content;
        } catch (IOException e) {
            throw RetryableException.create(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public SortedMap<String, Long> list(String prefix) throws IOException {
        SortedMap<String, Long> sizes = new TreeMap<>();
        list(prefix, sizes::put);
        return sizes;
    }

    @Override
    public void list(String prefix, ObjLongConsumer<String> visitor) throws IOException {
        list(prefix, null, visitor);
    }

    @Override
    public SortedMap<String, Long> listAfter(String prefix, String name) throws IOException {
        SortedMap<String, Long> sizes = new TreeMap<>();
        list(prefix, root + name, sizes::put);
        return sizes.tailMap(name + '\0');
    }

    private void list(String prefix, @Nullable String afterKey, ObjLongConsumer<String> visitor)
            throws IOException {
        try {
            for (ListObjectsV2Response page :
                    client.listObjectsV2Paginator(request ->
                            request.bucket(bucket)
                                    .prefix(root + prefix)
                                    .startAfter(afterKey)
                                    .delimiter("/"))) {
                for (S3Object object : page.contents()) {
                    boolean isArchived = ARCHIVES.contains(object.storageClass());
                    visitor.accept(
                            object.key().substring(root.length()), isArchived ? 0 : object.size());
                }
                page.commonPrefixes()
                        .forEach(level ->
                                visitor.accept(level.prefix().substring(root.length()), 0L));
            }
        } catch (SdkException | UncheckedIOException e) {
            throw Failures.of("ListObjectsV2", e);
        }
    }

    /** Compares the object's time in a listing with the {@code Date} header of that listing. */
    @Override
    public Duration age(String name) throws IOException {
        try {
            ListObjectsV2Response page =
                    client.listObjectsV2(request -> request.bucket(bucket).prefix(root + name));
            Optional<Instant> now =
                    page.sdkHttpResponse()
                            .firstMatchingHeader("Date")
                            .map(DateUtils::parseRfc1123Date);
            return page.contents().stream()
                    .filter(object -> object.key().equals(root + name))
                    .findAny()
                    .map(S3Object::lastModified)
                    .flatMap(written -> now.map(time -> Duration.between(written, time)))
                    .filter(Duration::isPositive)
                    .orElse(Duration.ZERO);
        } catch (SdkException | UncheckedIOException | DateTimeException e) {
            throw Failures.of("ListObjectsV2", e);
        }
    }

    @Override
    public void delete(List<String> names) throws IOException {
        int done = 0;
        while (names.size() - done > 1 && !deletesSingly) {
            List<String> batch = names.subList(done, Math.min(names.size(), done + DELETIONS_MAX));
            try {
                deleteBatch(batch);
                done += batch.size();
            } catch (SdkException | UncheckedIOException e) {
                if (!List.of(BAD_REQUEST, METHOD_NOT_ALLOWED, Failures.NOT_IMPLEMENTED)
                        .contains(Failures.status(e))) {
                    throw Failures.of("DeleteObjects", e);
                }
                deletesSingly = true;
            }
        }
        for (String name : names.subList(done, names.size())) {
            try {
                client.deleteObject(request -> request.bucket(bucket).key(root + name));
            } catch (NoSuchKeyException e) {
                // The object is already gone. Amazon S3 treats that as success, but some other
                // servers do not.
            } catch (SdkException | UncheckedIOException e) {
                throw Failures.of("DeleteObject", e);
            }
        }
    }

    /**
     * Deletes objects with one request. Checks the per-object errors, because the request itself
     * succeeds even if no object could be deleted.
     */
    private void deleteBatch(List<String> names) throws IOException {
        List<ObjectIdentifier> keys =
                names.stream()
                        .map(name -> ObjectIdentifier.builder().key(root + name).build())
                        .toList();
        for (S3Error error :
                client.deleteObjects(request ->
                                request.bucket(bucket)
                                        .delete(batch -> batch.objects(keys).quiet(true)))
                        .errors()) {
            if (!"NoSuchKey".equals(error.code())) {
                throw new IOException(
                        "DeleteObjects failed with " + error.code() + ": " + error.message());
            }
        }
    }
}
