package dev.logkv.s3;

import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Set;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.CopyObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * The settings of the requests that create objects.
 *
 * @param hasCrc true to send a CRC32 checksum header, which some servers reject; false to send an
 *     MD5 checksum
 * @param encryption the kind of server-side encryption; null for the bucket's default
 * @param kmsKey the key of that encryption; null for the default one
 * @param timeout the time limit of one upload attempt, which is needed because socket timeouts do
 *     not end a stuck upload; null to use the client's limit
 */
record Uploads(
        boolean hasCrc,
        @Nullable String encryption,
        @Nullable String kmsKey,
        @Nullable Duration timeout) {
    static final Uploads DEFAULT = new Uploads(true, null, null, null);

    /**
     * The time limit of one upload attempt. It suffices for eight backup chunks that are uploaded
     * in parallel at about 1 Mbit/s in total. Downloads have no such limit.
     */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final Set<String> ENCRYPTIONS = Set.of("AES256", "aws:kms", "aws:kms:dsse");

    /**
     * Returns the settings of a URL's query.
     *
     * @throws IllegalArgumentException if the query is invalid. The message omits the query, which
     *     may contain a secret
     */
    static Uploads of(@Nullable String query, boolean hasCrc) {
        String encryption = null;
        String kmsKey = null;
        for (String parameter : query == null ? new String[0] : query.split("&", -1)) {
            String[] parts = parameter.split("=", 2);
            String value =
                    parts.length < 2 ? "" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8);
            if (parts[0].equals("sse") && ENCRYPTIONS.contains(value)) {
                encryption = value;
            } else if (parts[0].equals("sse-kms-key-id") && value.matches("\\p{Graph}+")) {
                kmsKey = value;
            } else {
                throw new IllegalArgumentException(
                        "only ?sse=AES256, aws:kms or aws:kms:dsse, and &sse-kms-key-id=ID, may follow s3://BUCKET/PREFIX");
            }
        }
        return new Uploads(
                hasCrc,
                encryption == null && kmsKey != null ? "aws:kms" : encryption,
                kmsKey,
                TIMEOUT);
    }

    /**
     * Returns a put request with these settings and the content's checksum, so that the server
     * rejects content that was corrupted in transit.
     */
    PutObjectRequest.Builder put(byte[] content) {
        PutObjectRequest.Builder request =
                PutObjectRequest.builder().serverSideEncryption(encryption).ssekmsKeyId(kmsKey);
        if (timeout != null) {
            request.overrideConfiguration(settings -> settings.apiCallAttemptTimeout(timeout));
        }
        if (!hasCrc) {
            return request.contentMD5(Md5Utils.md5AsBase64(content));
        }
        var checksum = new CRC32();
        checksum.update(content);
        return request.checksumCRC32(
                Base64.getEncoder()
                        .encodeToString(
                                ByteBuffer.allocate(Integer.BYTES)
                                        .putInt((int) checksum.getValue())
                                        .array()));
    }

    CopyObjectRequest.Builder copy() {
        return CopyObjectRequest.builder().serverSideEncryption(encryption).ssekmsKeyId(kmsKey);
    }
}
