package dev.logkv.style;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Restricts access to memory-mapped files to single loads, stores and copies. If the disk cannot
 * read a page, the JVM turns the signal into an error in those operations. In others it may crash:
 * {@code mismatch}, checksums and compressors over a buffer, and some searches for the end of a
 * string. {@code fill} is reported as a precaution.
 *
 * <p>The source does not show which segments are mapped, so these calls are reported everywhere
 * except in files known to use them on unmapped memory.
 */
final class MappedAccessRule {

    private static final Pattern CALL =
            Pattern.compile(
                    "(\\b(?!Arrays\\b|StoredChecksum\\b)\\w+|[)\\]])\\s*\\.\\s*"
                            + "(mismatch|fill|asByteBuffer|getString)\\s*\\(");

    /** The allowed calls by file, each with its reason. */
    private static final Map<String, Map<String, String>> ALLOWED =
            Map.of(
                    "DiskFile.java",
                            Map.of("asByteBuffer", "for the channel: the kernel says EFAULT"),
                    "FileOutput.java", Map.of("asByteBuffer", "own buffer", "fill", "own buffer"),
                    "ValueSegmentWriter.java", Map.of("fill", "buffer of the output"),
                    "SegmentHeader.java", Map.of("fill", "an array"));

    private MappedAccessRule() {}

    static List<String> violations(JavaSource source) {
        String file = source.path().substring(source.path().lastIndexOf('/') + 1);
        Map<String, String> allowed = ALLOWED.getOrDefault(file, Map.of());
        List<String> violations = new ArrayList<>();
        Matcher calls = CALL.matcher(source.code());
        while (calls.find()) {
            if (!allowed.containsKey(calls.group(2))) {
                violations.add(
                        "%s:%s: %s may end the JVM over a mapping: copy the bytes out first"
                                .formatted(
                                        source.path(),
                                        source.lineOf(calls.start(2)),
                                        calls.group(2)));
            }
        }
        return violations;
    }
}
