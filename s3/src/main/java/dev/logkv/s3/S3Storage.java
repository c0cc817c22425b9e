package dev.logkv.s3;

import dev.logkv.BackupStorage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * A prefix of an S3 bucket as the storage of backups. {@link dev.logkv.Backup#at} creates one; use
 * this class to configure the client yourself. Thread-safe.
 *
 * <p>Every object is written with one request, so no multipart upload can be left behind.
 */
public final class S3Storage implements BackupStorage {
    /** The limit of {@code DeleteObjects}. */
    private static final int DELETIONS_MAX = 1_000;

    /** A key has at most 1,024 bytes, which must leave room for the names. */
    private static final int PREFIX_CHARS_MAX = 256;

    private static final int CONFLICT_ATTEMPTS_MAX = 5;
    private static final int CONFLICT = 409;
    private static final int PRECONDITION_FAILED = 412;
    private static final int RANGE_NOT_SATISFIABLE = 416;

    private final S3Client client;
    private final String bucket;

    /** Empty, or ends with a slash. */
    private final String root;

    /**
     * Creates a storage in an existing bucket.
     *
     * @param client retries and times out the requests; the caller closes it
     * @param prefix empty, or a path such as {@code backups/orders}
     */
    public S3Storage(S3Client client, String bucket, String prefix) {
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
            throw failure("PutObject", e);
        }
    }

    @Override
    public boolean putIfAbsent(String name, byte[] content) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                client.putObject(upload(name, content).ifNoneMatch("*").build(), body(content));
                return true;
            } catch (SdkException | UncheckedIOException e) {
                if (status(e) == PRECONDITION_FAILED) {
                    return false;
                }
                // A conflict with a concurrent request does not say whether the object exists.
                if (status(e) != CONFLICT || attempt == CONFLICT_ATTEMPTS_MAX) {
                    throw failure("PutObject", e);
                }
            }
        }
    }

    /** The server refuses content that does not match the checksum. */
    private PutObjectRequest.Builder upload(String name, byte[] content) {
        var checksum = new CRC32();
        checksum.update(content);
        return PutObjectRequest.builder()
                .bucket(bucket)
                .key(root + name)
                .checksumCRC32(
                        Base64.getEncoder()
                                .encodeToString(
                                        ByteBuffer.allocate(Integer.BYTES)
                                                .putInt((int) checksum.getValue())
                                                .array()));
    }

    /** Unlike {@link RequestBody#fromBytes}, this makes no copy. */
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
            if (status(e) == RANGE_NOT_SATISFIABLE) {
                return new byte[0];
            }
            throw failure("GetObject", e);
        }
    }

    /** A connection that ends early must not pass for a truncated object. */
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
        try {
            for (ListObjectsV2Response page :
                    client.listObjectsV2Paginator(
                            request ->
                                    request.bucket(bucket).prefix(root + prefix).delimiter("/"))) {
                page.contents()
                        .forEach(
                                object ->
                                        visitor.accept(
                                                object.key().substring(root.length()),
                                                object.size()));
                page.commonPrefixes()
                        .forEach(
                                level ->
                                        visitor.accept(
                                                level.prefix().substring(root.length()), 0L));
            }
        } catch (SdkException | UncheckedIOException e) {
            throw failure("ListObjectsV2", e);
        }
    }

    @Override
    public void delete(List<String> names) throws IOException {
        try {
            if (names.size() == 1) {
                client.deleteObject(request -> request.bucket(bucket).key(root + names.getFirst()));
                return;
            }
            for (int from = 0; from < names.size(); from += DELETIONS_MAX) {
                deleteBatch(names.subList(from, Math.min(names.size(), from + DELETIONS_MAX)));
            }
        } catch (NoSuchKeyException e) {
            // Unlike Amazon's, some servers report that a single object was already gone.
        } catch (SdkException | UncheckedIOException e) {
            throw failure("DeleteObject", e);
        }
    }

    /** The request succeeds even if no object could be deleted. */
    private void deleteBatch(List<String> names) throws IOException {
        List<ObjectIdentifier> keys =
                names.stream()
                        .map(name -> ObjectIdentifier.builder().key(root + name).build())
                        .toList();
        for (S3Error error :
                client.deleteObjects(
                                request ->
                                        request.bucket(bucket)
                                                .delete(batch -> batch.objects(keys).quiet(true)))
                        .errors()) {
            if (!"NoSuchKey".equals(error.code())) {
                throw new IOException(
                        "DeleteObjects failed with " + error.code() + ": " + error.message());
            }
        }
    }

    private static int status(RuntimeException failure) {
        return failure instanceof S3Exception reply ? reply.statusCode() : 0;
    }

    /** Omits request ids and attempt counts, so that one cause always has the same text. */
    private static IOException failure(String operation, RuntimeException cause) {
        if (cause instanceof S3Exception reply && reply.awsErrorDetails() != null) {
            AwsErrorDetails details = reply.awsErrorDetails();
            return new IOException(
                    operation
                            + " failed with status "
                            + reply.statusCode()
                            + (details.errorCode() == null
                                    ? ""
                                    : ", " + details.errorCode() + ": " + details.errorMessage()),
                    cause);
        }
        String message =
                String.valueOf(
                        cause instanceof SdkException known
                                ? known.rawMessage()
                                : cause.getMessage());
        return new IOException(
                message.startsWith("Unable to load credentials from any")
                        ? "found no usable AWS credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE, or give the machine a role"
                        : operation + " failed: " + message,
                cause);
    }
}
