package dev.logkv.style;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What may touch a mapping: single accesses and copies. Where the device cannot read a page, the
 * JVM turns the signal into an error there. In other code it may end the process: in the comparison
 * of {@code mismatch}, in checksums and compressors over a buffer, in some searches for the end of
 * a string.
 *
 * <p>Which segments are mappings does not show in a source. So the calls are reported wherever they
 * are, unless the file is one of those that use them on memory of their own.
 */
final class MappedAccessRule {

    private static final Pattern CALL =
            Pattern.compile(
                    "\\b(?!Arrays\\b|StoredChecksum\\b)(\\w+|\\))\\s*\\.\\s*"
                            + "(mismatch|fill|asByteBuffer|getString)\\s*\\(");

    /** By file: the calls that are right there, and why. */
    private static final Map<String, Map<String, String>> ALLOWED =
            Map.of(
                    "DiskFile.java",
                            Map.of("asByteBuffer", "for the channel: the kernel says EFAULT"),
                    "FileOutput.java", Map.of("asByteBuffer", "own buffer", "fill", "own buffer"),
                    "TableTail.java", Map.of("fill", "buffer of the output"),
                    "ValueSegmentWriter.java", Map.of("fill", "buffer of the output"),
                    "SegmentHeader.java", Map.of("fill", "guarded by the JVM as a copy is"),
                    "SegmentImage.java", Map.of("fill", "guarded by the JVM as a copy is"));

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
